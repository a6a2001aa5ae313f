package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RegexMatchesTest {
    private static ClusterImage toggled(ClusterImage image, int number) {
        var topic = image.topic("t" + number);
        var edit = new ImageEdit(image);
        return (topic == null
                        ? edit.put(new TopicImage(new Uuid(1, number), "t" + number, List.of()))
                        : edit.remove(topic))
                .build();
    }

    @Test
    void agreesWithMatchingAllTopicsOfNewerAndOlderImages() {
        var random = new Random(1);
        var matches = new RegexMatches();
        var images = new ArrayList<>(List.of(ClusterImage.empty()));
        for (int i = 0; i < 500; i++) {
            images.add(toggled(images.getLast(), random.nextInt(40)));
            var image = images.get(Math.max(0, images.size() - 1 - random.nextInt(5)));
            var regex = "t%s.*".formatted(random.nextInt(4));

            assertThat(matches.in(image, regex))
                    .isEqualTo(
                            image.topicNames().stream()
                                    .filter(name -> name.matches(regex))
                                    .collect(Collectors.toSet()));
        }
    }

    @Test
    void matchesOnlyTheTopicsThatWereCreatedSince() {
        var tested = new ArrayList<String>();
        var matches = new RegexMatches(_ -> tested::add);
        var image = ClusterImage.empty();
        for (int i = 0; i < 100; i++) {
            image = toggled(image, i);
        }
        matches.in(image, ".*");
        tested.clear();

        assertThat(matches.in(toggled(image, 100), ".*")).hasSize(101);
        assertThat(tested).containsExactly("t100");
    }
}
