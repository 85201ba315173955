package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LedTermsTest {
    private final LedTerms terms = new LedTerms();

    @Test
    void shouldContinueOverHibernation() {
        assertThat(terms.leads(1)).isEqualTo(1);
        assertThat(terms.hibernates(1)).isEqualTo(1);
        assertThat(terms.leads(2)).isEqualTo(1);
    }

    @Test
    void shouldBeginAgainAfterATermThatItHasNotSeen() {
        assertThat(terms.leads(1)).isEqualTo(1);
        assertThat(terms.leads(3)).isEqualTo(3);
        assertThat(terms.hibernates(4)).isEqualTo(4);
    }

    @Test
    void shouldBeginAgainAfterItHasFollowed() {
        assertThat(terms.hibernates(1)).isEqualTo(1);
        terms.follows();
        assertThat(terms.leads(2)).isEqualTo(2);
    }
}
