package io.moldau.quorum.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {
    /// A letter is the state of one node, and a dot a node without a checksum.
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    aab;   ;    nodes 1, 2
                    ab.;   ;    none
                    abc;   ;    none
                    ab;    ;    none
                    a;     b;   none
                    a;     ab;  nodes 1, 2
                    a;     bb;  none
                    aab..; ;    none
                    aaabb; ;    nodes 1, 2, 3
                    aab;   bbb; none
                    aab;   b..; none
                    """)
    void aMajorityIsOneOfTheVotersAndOfAllChecksums(
            String voters, String observers, String expected) {
        var states = observers == null ? voters : voters + observers;
        var voterIds = new HashSet<String>();
        var checksums = new HashMap<String, Map<String, Integer>>();
        for (int i = 0; i < states.length(); i++) {
            var member = (i + 1) + "@directory";
            if (i < voters.length()) {
                voterIds.add(member);
            }
            if (states.charAt(i) != '.') {
                checksums.put(member, Map.of("topic", (int) states.charAt(i)));
            }
        }

        var majority = new Comparison(7, voterIds, checksums).majority();

        assertThat(majority.map(Comparison::names).orElse("none")).isEqualTo(expected);
    }
}
