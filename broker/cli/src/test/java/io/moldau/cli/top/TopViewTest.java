package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Keyboard navigation.
class TopViewTest {
    private final TopSnapshot snapshot =
            new ScrapeFixture()
                    .node(
                            1,
                            """
                            kafka_topic_partitions{topic='orders'} 2
                            kafka_topic_partitions{topic='payments'} 7
                            kafka_topic_partition_leader{partition='0',topic='payments'} 1
                            """)
                    .snapshot();

    private TopView press(String input) {
        var view = TopView.OVERVIEW;
        for (var key : keys(input)) {
            view = view.onKey(key, snapshot);
        }
        return view;
    }

    private static List<KeyPress> keys(String input) {
        var bytes = input.getBytes(StandardCharsets.UTF_8);
        return KeyPress.parse(bytes, bytes.length);
    }

    private List<Object> names(TopView view) {
        return view.table(snapshot).rows().stream().map(List::getFirst).toList();
    }

    @Test
    void opensTheDetailsOfTheSelectedRowAndReturnsToIt() {
        assertThat(names(press("t\u001b[B\r"))).containsExactly("payments-0");
        assertThat(press("t\u001b[B\r\u001b").selected()).isEqualTo("payments");
        assertThat(press("t\u001b[B\r\u007f\u007f")).isEqualTo(TopView.OVERVIEW);
    }

    @Test
    void sortsByTheNextColumnAndInReverse() {
        assertThat(names(press("t"))).containsExactly("orders", "payments");
        assertThat(names(press("tsss"))).containsExactly("payments", "orders");
        assertThat(names(press("tsssi"))).containsExactly("orders", "payments");
    }

    @Test
    void distinguishesTheEscapeKeyFromEscapeSequences() {
        assertThat(keys("\u001b[A\u001bOB\u001b[5~x\u001b"))
                .containsExactly(
                        KeyPress.UP,
                        KeyPress.DOWN,
                        KeyPress.PAGE_UP,
                        new KeyPress("x"),
                        KeyPress.BACK);
        assertThat(keys("\u001b[15;2~q")).containsExactly(KeyPress.QUIT);
    }

    @Test
    void ignoresNavigationInAnEmptyTable() {
        var view = TopView.of(TopSection.GROUPS);

        assertThat(view.onKey(KeyPress.DOWN, snapshot).onKey(KeyPress.ENTER, snapshot))
                .isEqualTo(view);
    }
}
