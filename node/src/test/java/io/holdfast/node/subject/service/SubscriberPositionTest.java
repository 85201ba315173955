package io.holdfast.node.subject.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import com.google.common.primitives.Bytes;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.subject.Subject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SubscriberPositionTest {
    private static final int SCOPE = scope("cluster", "a.>", "b");
    private static final BaseEncoding BASE64 = BaseEncoding.base64Url().omitPadding();

    private static int scope(String cluster, String... filters) {
        return SubscriberPosition.scope(cluster, SubjectNames.filters(List.of(filters)));
    }

    private static SubscriberPosition example() {
        SubscriberPosition position = new SubscriberPosition(SCOPE, 1_234);
        position.offsets(3, 2).put(1, 1L << 40);
        position.knowTopicsBefore(10);
        position.continueLastValues(3, Subject.parse("a.\u00e4"));
        return position;
    }

    @Test
    void shouldKeepEverythingInItsText() {
        SubscriberPosition parsed = SubscriberPosition.parse(example().text(), scope("cluster", "b", "a.>", "b"));

        assertThat(parsed.text()).isEqualTo(example().text()).matches("[\\w-]{1,60}");
        assertThat(parsed.sinceMs()).isEqualTo(1_234);
        assertThat(parsed.lastValuesTopic()).isEqualTo(3);
        assertThat(parsed.lastSubject()).hasToString("a.\u00e4");
        assertThat(parsed.offsets(3, 2)).isEqualTo(Map.of(0, SubscriberPosition.UNKNOWN, 1, 1L << 40));
    }

    @Test
    void shouldBeginNewPartitionsAndTopicsAtTheirFirstRecord() {
        SubscriberPosition position = SubscriberPosition.parse(example().text(), SCOPE);

        assertThat(position.offsets(3, 3)).containsEntry(2, 0L);
        assertThat(position.offsets(10, 1)).containsEntry(0, 0L);
        assertThat(position.offsets(9, 1))
                .as("older than the subscription")
                .containsEntry(0, SubscriberPosition.UNKNOWN);
    }

    @Test
    void shouldFitIntoAHeaderWithTheMostPartitions() {
        SubscriberPosition position = new SubscriberPosition(SCOPE, 0);
        position.offsets(1, SubscriberPosition.PARTITIONS_MAX).replaceAll((partition, unknown) -> 30_000_000_000L);

        assertThat(SubscriberPosition.parse(position.text(), SCOPE).text()).hasSizeLessThan(28_000);
        assertThatThrownBy(() -> position.offsets(2, 1)).hasMessageContaining("more than 4096 partitions");
    }

    @Test
    void shouldRefuseThePositionOfOtherFiltersOrAnotherCluster() {
        for (int other : List.of(scope("cluster", "a.>"), scope("other", "a.>", "b"))) {
            assertThatThrownBy(() -> SubscriberPosition.parse(example().text(), other))
                    .hasMessageContaining("other filters, or to another cluster");
        }
    }

    @Test
    void shouldRefuseEachDamagedText() {
        String text = example().text();
        for (int at = 0; at < text.length() - 1; at++) {
            String changed = text.substring(0, at) + (text.charAt(at) == 'x' ? 'y' : 'x') + text.substring(at + 1);
            for (String damaged : List.of(changed, text.substring(0, at), text + "!")) {
                assertThatThrownBy(() -> SubscriberPosition.parse(damaged, SCOPE), damaged)
                        .isInstanceOf(Refusal.class)
                        .hasMessageContaining("this is none");
            }
        }
    }

    @Test
    void shouldRefuseOrAcceptAnyFieldsWithARightChecksum() {
        byte[] bytes = BASE64.decode(example().text());
        int refused = 0;
        for (int at = 0; at < bytes.length - Integer.BYTES; at++) {
            for (int value = 0; value < 256; value++) {
                byte[] fields = Arrays.copyOf(bytes, bytes.length - Integer.BYTES);
                fields[at] = (byte) value;
                String text = BASE64.encode(
                        Bytes.concat(fields, Hashing.crc32c().hashBytes(fields).asBytes()));
                try {
                    assertThat(SubscriberPosition.parse(text, SCOPE)
                                    .offsets(3, 2)
                                    .values())
                            .allMatch(offset -> offset >= SubscriberPosition.UNKNOWN);
                } catch (Refusal expected) {
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
    }
}
