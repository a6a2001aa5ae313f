package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Keyboard navigation.
class ViewTest {
    private final Snapshot snapshot =
            new Readings()
                    .node(
                            1,
                            """
                            kafka_topic_partitions{topic='orders'} 2
                            kafka_topic_partitions{topic='payments'} 7
                            kafka_topic_partition_leader{partition='0',topic='payments'} 1
                            """)
                    .snapshot();

    private View type(String typed) {
        var view = View.OVERVIEW;
        for (var key : keys(typed)) {
            view = view.after(key, snapshot);
        }
        return view;
    }

    private static List<Key> keys(String typed) {
        var bytes = typed.getBytes(StandardCharsets.UTF_8);
        return Key.parse(bytes, bytes.length);
    }

    private List<Object> names(View view) {
        return view.sheet(snapshot).rows().stream().map(List::getFirst).toList();
    }

    @Test
    void looksCloserAtTheChosenRowAndComesBackToIt() {
        assertThat(names(type("t\u001b[B\r"))).containsExactly("payments-0");
        assertThat(type("t\u001b[B\r\u001b").chosen()).isEqualTo("payments");
        assertThat(type("t\u001b[B\r\u007f\u007f")).isEqualTo(View.OVERVIEW);
    }

    @Test
    void sortsByTheNextColumnAndTheOtherWayRound() {
        assertThat(names(type("t"))).containsExactly("orders", "payments");
        assertThat(names(type("tsss"))).containsExactly("payments", "orders");
        assertThat(names(type("tsssi"))).containsExactly("orders", "payments");
    }

    @Test
    void tellsTheEscapeKeyFromTheSequencesOfOtherKeys() {
        assertThat(keys("\u001b[A\u001bOB\u001b[5~x\u001b"))
                .containsExactly(Key.UP, Key.DOWN, Key.PAGE_UP, new Key("x"), Key.BACK);
        assertThat(keys("\u001b[15;2~q")).containsExactly(Key.QUIT);
    }

    @Test
    void staysWhereItIsWhenTheClusterHasNothingToChooseFrom() {
        var view = View.of(Section.GROUPS);

        assertThat(view.after(Key.DOWN, snapshot).after(Key.ENTER, snapshot)).isEqualTo(view);
    }
}
