package io.holdfast.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.record.Compression;
import io.holdfast.testing.HoldfastExtension;
import java.io.File;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Failsafe puts the shaded jar first on the class path. The node in this JVM has the original libraries, as an application may. */
@ExtendWith(HoldfastExtension.class)
class ShadedClientIT {
    @Test
    void shouldHaveNoNameOfAnotherLibrary() throws Exception {
        assertThat(files())
                .contains("io/holdfast/shaded/io/netty/channel/Channel.class")
                .allMatch(name -> name.matches("io/holdfast/.*|META-INF/(MANIFEST.MF|services/io.holdfast.shaded.*)"));
    }

    @Test
    void shouldBringOnlyTheLogAndCompressionIntoAnApplication() throws Exception {
        assertThat(Pattern.compile("<artifactId>(.*)</artifactId>\\s*<version>.*\\s*<scope>(compile|runtime)")
                        .matcher(Files.readString(Path.of("dependency-reduced-pom.xml")))
                        .results()
                        .map(found -> found.group(1)))
                .containsExactlyInAnyOrder("slf4j-api", "jspecify", "zstd-jni", "lz4-java", "snappy-java");
    }

    @Test
    void shouldHaveNoRelocatedTypeInItsApi() throws Exception {
        for (String file : files()) {
            if (file.endsWith(".class") && !file.startsWith("io/holdfast/shaded/")) {
                Class<?> type = Class.forName(
                        file.replace(".class", "").replace('/', '.'),
                        false,
                        getClass().getClassLoader());
                if (Modifier.isPublic(type.getModifiers())) {
                    assertThat(Stream.<Executable>concat(
                                    Stream.of(type.getMethods()), Stream.of(type.getConstructors())))
                            .noneMatch(member -> member.toGenericString().contains(".shaded."));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldSendAndRead(Compression compression, HoldfastClient client) {
        String topic = compression.name();
        byte[] value = "order ".repeat(1000).getBytes(UTF_8);
        client.topics().create(topic, 1, 1);

        try (Producer producer = client.newProducer(
                ProducerSettings.builder().compression(compression).build())) {
            producer.send(ProducerRecord.of(topic, null, value)).join();
        }

        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            assertThat(reader.iterator().next().value()).isEqualTo(value);
        }
    }

    @Test
    void shouldReadTheReasonOfAnError(HoldfastClient client) {
        assertThatExceptionOfType(HoldfastException.class)
                .isThrownBy(() -> client.topics().get("absent"))
                .matches(failure -> failure.reason() == ErrorReason.TOPIC_NOT_FOUND);
    }

    private static List<String> files() throws Exception {
        try (ZipFile jar = new ZipFile(new File(HoldfastClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI()))) {
            return jar.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        }
    }
}
