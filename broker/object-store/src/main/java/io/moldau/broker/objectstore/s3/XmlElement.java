package io.moldau.broker.objectstore.s3;

import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;

/// An element of a small XML response, without its attributes and namespace. A missing element
/// reads as an empty one.
record XmlElement(String name, String text, List<XmlElement> children) {
    private static final XmlElement MISSING = new XmlElement("", "", List.of());

    /// Returns the root, or an empty element if `document` is not well-formed. No DTD or entity is
    /// loaded.
    static XmlElement parse(String document) {
        var factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        var open = new ArrayDeque<List<XmlElement>>();
        var text = new StringBuilder();
        try {
            var reader = factory.createXMLStreamReader(new StringReader(document.strip()));
            while (reader.hasNext()) {
                int event = reader.next();
                if (event == XMLStreamConstants.START_ELEMENT) {
                    open.push(new ArrayList<>());
                    text.setLength(0);
                } else if (event == XMLStreamConstants.CHARACTERS) {
                    text.append(reader.getText());
                } else if (event == XMLStreamConstants.END_ELEMENT) {
                    var element =
                            new XmlElement(reader.getLocalName(), text.toString(), open.pop());
                    text.setLength(0);
                    if (open.isEmpty()) {
                        return element;
                    }
                    open.element().add(element);
                }
            }
            return MISSING;
        } catch (XMLStreamException malformed) {
            return MISSING;
        }
    }

    List<XmlElement> all(String childName) {
        return children.stream().filter(child -> child.name.equals(childName)).toList();
    }

    XmlElement child(String childName) {
        return all(childName).stream().findFirst().orElse(MISSING);
    }

    String textOf(String childName) {
        return child(childName).text;
    }
}
