package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadErrorsTest {
    private static final Path FILE = Path.of("some.index");

    @Test
    void shouldTakeAnErrorOfTheDiskForDamageAndNameTheFile() {
        for (IOException failure : List.of(
                new IOException("Input/output error"),
                new IOException("Eingabe-/Ausgabefehler"),
                new FileSystemException("other", null, "Structure needs cleaning"))) {
            assertThat(ReadErrors.of(FILE, failure))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContainingAll(FILE.toString(), failure.getMessage());
        }
    }

    @Test
    void shouldPassOnFailuresThatSayNothingAboutTheData() {
        for (IOException failure : List.of(
                new ClosedByInterruptException(),
                new IOException("Cannot allocate memory"),
                new FileSystemException("other", null, "Too many open files"),
                new FileNotFoundException("other (Too many open files)"),
                new AccessDeniedException("other"))) {
            assertThat(ReadErrors.of(FILE, failure)).isSameAs(failure);
        }
    }
}
