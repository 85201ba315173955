package io.holdfast.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.Main;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.node.tier.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Folders and buckets as volumes, consoles and other stores than Amazon's provide them. */
@Timeout(300)
class BackupPlacesTest {
    private static final Map<String, String> MADE_UP = Map.of(
            "aws.accessKeyId", "made-up",
            "aws.secretAccessKey", "made-up",
            "aws.region", "us-east-1",
            "aws.disableEc2Metadata", "true");

    @TempDir
    Path folder;

    private FakeBucket bucket;

    @BeforeEach
    void start() throws IOException {
        MADE_UP.forEach(System::setProperty);
        bucket = new FakeBucket();
    }

    @AfterEach
    void stop() {
        bucket.close();
        MADE_UP.keySet().forEach(System::clearProperty);
    }

    private BackupStore store() throws IOException {
        return PlainStore.inBucket(
                new Bucket("s3://b/main", bucket.endpoint(), Bucket.Patience.OF_COMMAND), Duration.ofHours(1));
    }

    private void assertOneHolderAtATime() throws IOException {
        try (BackupStore store = store()) {
            try (BackupStore.Hold hold = store.hold()) {
                hold.check();
                assertThatThrownBy(store::hold).hasMessageContaining("another backup");
            }
            assertThat(bucket.objects).isEmpty();
        }
    }

    @Test
    void shouldAskForServerSideEncryptionOfFilesAndOfTheLock() throws IOException {
        PlaceOptions place = CommandLine.populateCommand(
                new PlaceOptions(), "s3://b/main", "--s3-endpoint=" + bucket.endpoint(), "--s3-sse-kms-key-id=mine");

        try (BackupStore store = place.open();
                BackupStore.Hold hold = store.hold()) {
            hold.check();
            store.put(new byte[1], "file");
        }

        assertThat(bucket.encryptions).isEqualTo(Map.of("main/lock", "aws:kms mine", "main/file", "aws:kms mine"));
    }

    @Test
    void shouldRecognizeItsLockAfterALostAnswer() throws IOException {
        bucket.losesAnswers = true;
        assertOneHolderAtATime();
    }

    @Test
    void shouldLockWithoutConditionalWrites() throws IOException {
        bucket.refusesConditions = true;
        assertOneHolderAtATime();
    }

    @Test
    void shouldRenewAfterLostAnswers() throws Exception {
        bucket.losesAnswers = true;
        try (BackupStore store = PlainStore.inBucket(
                        new Bucket("s3://b/main", bucket.endpoint(), Bucket.Patience.OF_COMMAND),
                        Duration.ofSeconds(2));
                BackupStore.Hold hold = store.hold()) {
            while (bucket.writes.get() < 3) {
                Thread.sleep(20);
            }
            assertThat(bucket.objects).containsOnlyKeys("main/lock");
        }
    }

    @Test
    @Timeout(60)
    void shouldRenewInAStoreThatRefusesQuotedTags() throws Exception {
        bucket.wantsBareTags = true;
        try (BackupStore store = PlainStore.inBucket(
                        new Bucket("s3://b/main", bucket.endpoint(), Bucket.Patience.OF_COMMAND),
                        Duration.ofSeconds(2));
                BackupStore.Hold hold = store.hold()) {
            while (bucket.writes.get() < 3) {
                Thread.sleep(20);
            }
            assertThatThrownBy(store::hold).hasMessageContaining("another backup");
        }
    }

    @Test
    void shouldSendTheChecksumThatObjectLockDemands() throws IOException {
        try (BackupStore store = store();
                BackupStore.Hold hold = store.hold()) {
            store.put(new byte[] {'a'}, "file");
        }

        assertThat(bucket.objects).containsEntry("main/file", "a");
        assertThat(bucket.checksums).containsEntry("main/file", "DMF1ucDxtqgxw5niaXcmYQ==");
        assertThat(bucket.checksums.get("main/lock")).hasSize(24);
    }

    @Test
    void shouldAskForTheSchemeOfAnEndpoint() {
        PlaceOptions place =
                CommandLine.populateCommand(new PlaceOptions(), "s3://b/main", "--s3-endpoint=localhost:8333");

        assertThatThrownBy(place::open).hasMessageContaining("with https:// or http://");
    }

    @Test
    void shouldTakeFolderMarkersForEmpty() throws IOException {
        List.of("main/", "main/.bzEmpty", "main/old/", "main/old_$folder$").forEach(key -> bucket.objects.put(key, ""));
        try (BackupStore store = store()) {
            BackupFolder.checkUsable(store, "cluster");
            bucket.objects.put("main/photos/cat.jpg", "cat");
            assertThatThrownBy(() -> BackupFolder.checkUsable(store, "cluster")).hasMessageContaining("photos/cat.jpg");
        }
    }

    @Test
    void shouldTakeAFreshVolumeForEmptyAndKeepItsFolders() throws IOException {
        Files.createDirectory(folder.resolve("lost+found"));
        Files.createDirectory(folder.resolve(".snapshot"));
        Files.createFile(folder.resolve(".DS_Store"));
        LocalCluster.checkIsOurs(folder, "marker");
        BackupFolder.openFor(PlainStore.inFolder(folder), "cluster");
        assertThat(Main.execute("backup", "verify", folder.toString()))
                .as("without a finished backup")
                .isEqualTo(1);

        LocalCluster.deleteTree(folder);
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("lost+found", ".snapshot");
    }

    @Test
    void shouldUseTheRoleOfAServiceAccountAndTheRegionOfTheProfile() throws Exception {
        String printed = list(
                "[default]\nregion = eu-north-1\n",
                Map.of(
                        "AWS_ENDPOINT_URL_STS", bucket.endpoint().toString(),
                        "AWS_ROLE_ARN", "arn:aws:iam::000000000000:role/made-up",
                        "AWS_WEB_IDENTITY_TOKEN_FILE", file("token", "made-up")),
                "--s3-endpoint",
                bucket.endpoint().toString());

        assertThat(printed).contains("contains no backups");
        assertThat(bucket.authorizations)
                .isNotEmpty()
                .allSatisfy(header -> assertThat(header).contains(FakeBucket.ROLE_KEY, "/eu-north-1/s3/"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"endpoint_url = %s", "services = own\n[services own]\ns3 =\n  endpoint_url = %s"})
    void shouldUseTheEndpointOfTheProfile(String lines) throws Exception {
        String profile = "[default]\naws_access_key_id = made-up\naws_secret_access_key = made-up\n";

        assertThat(list(profile + lines.formatted(bucket.endpoint()) + "\n", Map.of()))
                .contains("contains no backups");
    }

    @Test
    void shouldSayHowToUseAProfileForSingleSignOn() throws Exception {
        String config = """
                [profile work]
                sso_session = made-up
                sso_account_id = 000000000000
                sso_role_name = made-up
                [sso-session made-up]
                sso_region = us-east-1
                sso_start_url = %s
                """.formatted(bucket.endpoint());

        assertThat(list(config, Map.of("AWS_PROFILE", "work"), "--s3-endpoint=" + bucket.endpoint()))
                .contains("profile work needs aws sso login", "export-credentials --profile work")
                .hasLineCount(1);
    }

    /** Lists the backups in a process of its own, which has only these settings of AWS. */
    private String list(String config, Map<String, String> variables, String... options) throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "backup",
                        "list",
                        "s3://b/main")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.command().addAll(List.of(options));
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        command.environment().putAll(variables);
        command.environment()
                .putAll(Map.of(
                        "AWS_EC2_METADATA_DISABLED", "true",
                        "AWS_SHARED_CREDENTIALS_FILE", file("credentials", ""),
                        "AWS_CONFIG_FILE", file("config", config)));
        command.start().waitFor();
        return Files.readString(output);
    }

    private String file(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content).toString();
    }
}
