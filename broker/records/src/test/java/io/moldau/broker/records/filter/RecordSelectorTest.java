package io.moldau.broker.records.filter;

import static io.moldau.broker.records.TestRecords.int64;
import static io.moldau.broker.records.TestRecords.utf8;
import static io.moldau.broker.records.TestRecords.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.records.codec.RecordView;
import java.time.Instant;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordSelectorTest {
    private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");

    private static RecordView order() {
        return view(
                NOW.minusSeconds(60).toEpochMilli(),
                int64(123456789),
                utf8(
                        "{\"status\":\"FAILED\",\"total\" : 10.5,\"id\":9007199254740993,\"note\":null,\"text\":\"a, b\",\"items\":[{\"n\":1},{\"n\":2}]}"),
                new RecordHeader("source", utf8("old")),
                new RecordHeader("source", utf8("web")));
    }

    private static Verdict filter(String expression, RecordView record) {
        return new RecordSelector(null, null, expression, NOW).test(record);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "value.status == 'FAILED' && key == 123456789 ; Match",
                "value.status in ['NEW', 'PAID'] ; NoMatch",
                "value.total > 10 && value.total == 10.5 && value.items[0].n == 1.0 ; Match",
                "value.id == 9007199254740992 ; NoMatch",
                "value.note == null && has(value.note) && !has(value.other) ; Match",
                "value.items.exists(item, item.n == 2) && size(value.items) == 2 ; Match",
                "value.status.matches('^F.*D$') && matches(value.text, 'b') && value.text.contains(', ') ; Match",
                "headers.source == 'web' && topic == 'orders' && partition == 2 && offset == 7 ; Match",
                "time > now - duration('2m') && time < timestamp('2026-01-31T12:00:00Z') ; Match",
                "value.statsu == 'FAILED' ; MissingField",
                "value.note.author == 'x' ; MissingField",
                "value.items[5].n == 1 ; MissingField",
                "headers['trace-id'] == 'x' ; MissingField",
                "value.other == 1 || value.total > 1 ; Match",
                "value.status > 1 ; Undecided",
                "value.status ; Undecided",
                "value.text + value.text == '' ; Undecided"
            })
    void evaluatesFilters(String expression, String verdict) {
        assertThat(filter(expression, order()).getClass().getSimpleName()).isEqualTo(verdict);
    }

    @Test
    void tombstoneLacksEveryField() {
        assertThat(filter("value.status == 'x'", view(0, null, null)))
                .isInstanceOf(Verdict.MissingField.class);
        assertThat(filter("value == null", view(0, null, null))).isEqualTo(Verdict.MATCH);
    }

    @Test
    void truncatedJsonIsUndecided() {
        assertThat(filter("value.status == 'x'", view(0, null, utf8("{\"status\": \"x"))))
                .isInstanceOf(Verdict.Undecided.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "value.status = 'x' ; invalid at character 14: use == to compare",
                "status == 'x' ; undeclared reference to 'status'",
                "offset + 1 ; invalid",
                "[value, value].exists(x, x == x) ; only lists of constants",
                "value.a.matches(value.b) ; must be a constant",
                "value.a.matches('((a{1000}){1000}){1000}') ; too large"
            })
    void rejectsFilters(String expression, String message) {
        assertThatThrownBy(() -> filter(expression, order())).hasMessageContaining(message);
    }

    @Test
    void endsAFilterThatTakesTooLong() {
        var record = view(0, null, utf8("[" + "1,".repeat(9_999) + "1]"));

        var verdict =
                filter("value.exists(a, value.exists(b, value.exists(c, a + b + c == 0)))", record);

        assertThat(((Verdict.Undecided) verdict).cause())
                .hasMessageContaining("more than a second");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "\"status\": \"FAILED\" ; true",
                "status\": \"fail ; true",
                "\"total\":10.5, \"id\" ; true",
                "[ { \"n\": 1 }, ; true",
                "123456789 ; true",
                "a, b ; true",
                "a,b ; false",
                "a ,b ; false",
                "FAI LED ; false",
                "\"status\": \"NEW\" ; false"
            })
    void searchFindsTextAsItIsShown(String search, boolean matches) {
        assertThat(new RecordSelector(search, null, null, NOW).test(order()))
                .isEqualTo(Verdict.of(matches));
    }

    @Test
    void comparesUnsignedLongsExactly() {
        var record = view(0, null, utf8("{\"id\": 18446744073709551614}"));

        assertThat(filter("value.id == 18446744073709551614u && value.id > 5", record))
                .isEqualTo(Verdict.MATCH);
        assertThat(filter("value.id == 18446744073709551615u", record)).isEqualTo(Verdict.NO_MATCH);
    }

    @Test
    void truncatedOrOversizedArrayIsNotComparedAsText() {
        assertThat(filter("size(value) > 3", view(0, null, utf8("[{\"n\": 1"))))
                .isInstanceOf(Verdict.Undecided.class);
        assertThat(
                        filter(
                                "size(value) > 3",
                                view(0, null, utf8("[" + "1,".repeat(200_000) + "1]"))))
                .isInstanceOf(Verdict.Undecided.class);
        assertThat(filter("value.contains('up')", view(0, null, utf8("[INFO] up"))))
                .isEqualTo(Verdict.MATCH);
    }
}
