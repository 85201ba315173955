package io.holdfast.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * S3Proxy, in a process of its own, with a bucket in memory. Who may use it is set for this process as system properties of AWS'
 * client for as long as it runs.
 */
public final class S3Server implements Closeable {
    private static final String USER = "tester";
    private static final String SECRET = "made-up-secret";
    private static final String LOG = "server.log";

    private static final long START_MS = 180_000;

    private final Process process;
    private final URI endpoint;

    private S3Server(Process process, URI endpoint) {
        this.process = process;
        this.endpoint = endpoint;
    }

    /** @param bucket that it has */
    public static S3Server start(Path folder, String bucket) throws Exception {
        Path libraries = Path.of("s3-server", "target", "lib");
        if (!Files.isDirectory(libraries)) {
            throw new IOException("run ./mvnw package first: " + libraries + " is not there");
        }
        int port = FreePort.find();
        URI endpoint = URI.create("http://127.0.0.1:" + port);
        Path settings = folder.resolve("s3proxy.properties");
        Files.write(
                settings,
                List.of(
                        "s3proxy.endpoint=" + endpoint,
                        "s3proxy.authorization=aws-v2-or-v4",
                        "s3proxy.identity=" + USER,
                        "s3proxy.credential=" + SECRET,
                        "jclouds.provider=transient-nio2",
                        "jclouds.identity=any",
                        "jclouds.credential=any"));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-DLOG_LEVEL=warn",
                        "-cp",
                        libraries + File.separator + "*",
                        "org.gaul.s3proxy.Main",
                        "--properties",
                        settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(LOG).toFile())
                .start();
        return withBucket(process, endpoint, folder, bucket);
    }

    /** MinIO instead, with a bucket on the disk. Skips the test if the program is missing. */
    public static S3Server startMinio(Path folder, String bucket) throws Exception {
        assumeOnPath("minio", "minio-server");
        String address = "127.0.0.1:" + FreePort.find();
        ProcessBuilder minio = new ProcessBuilder(
                "minio",
                "server",
                "--quiet",
                "--address",
                address,
                "--certs-dir",
                folder.resolve("certificates").toString(),
                folder.resolve("data").toString());
        minio.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        SECRET,
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_CALLHOME_ENABLE",
                        "off",
                        "MINIO_UPDATE",
                        "off"));
        Process process = minio.redirectErrorStream(true)
                .redirectOutput(folder.resolve(LOG).toFile())
                .start();
        return withBucket(process, URI.create("http://" + address), folder, bucket);
    }

    /** SeaweedFS instead, with a bucket on the disk. Skips the test if the program is missing. */
    public static S3Server startSeaweed(Path folder, String bucket) throws Exception {
        assumeOnPath("weed", "seaweedfs");
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"identities": [{"name": "tester", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(USER, SECRET));
        int port = FreePort.find();
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "server",
                "-ip=127.0.0.1",
                "-dir=" + Files.createDirectory(folder.resolve("data")),
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=100",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0",
                "-s3.port=" + port,
                "-s3.port.grpc=" + FreePort.find()));
        for (String part : List.of("master", "volume", "filer")) {
            command.add("-" + part + ".port=" + FreePort.find());
            command.add("-" + part + ".port.grpc=" + FreePort.find());
        }
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(LOG).toFile())
                .start();
        return withBucket(process, URI.create("http://127.0.0.1:" + port), folder, bucket);
    }

    private static void assumeOnPath(String program, String condaPackage) {
        assumeTrue(
                Splitter.on(File.pathSeparator)
                        .splitToStream(System.getenv("PATH"))
                        .anyMatch(path -> Files.isExecutable(Path.of(path, program))),
                "put " + program + " on the path, such as that of conda-forge's package " + condaPackage);
    }

    private static S3Server withBucket(Process process, URI endpoint, Path folder, String bucket) throws Exception {
        System.setProperty("aws.accessKeyId", USER);
        System.setProperty("aws.secretAccessKey", SECRET);
        S3Server server = new S3Server(process, endpoint);
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(START_MS);
        while (true) {
            try (S3Client client = server.client()) {
                if (client.listBuckets().buckets().isEmpty()) {
                    client.createBucket(create -> create.bucket(bucket));
                }
                // SeaweedFS has buckets long before it can store an object.
                client.putObject(put -> put.bucket(bucket).key("first"), RequestBody.fromString("ready"));
                client.deleteObject(delete -> delete.bucket(bucket).key("first"));
                return server;
            } catch (RuntimeException e) {
                if (!process.isAlive() || System.nanoTime() > until) {
                    server.close();
                    throw new IOException("no S3 server: " + Files.readString(folder.resolve(LOG)), e);
                }
                Thread.sleep(100);
            }
        }
    }

    public URI endpoint() {
        return endpoint;
    }

    public S3Client client() {
        return S3Client.builder()
                .httpClientBuilder(Apache5HttpClient.builder())
                .endpointOverride(endpoint)
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .build();
    }

    /** Kills it; what was in it is gone. */
    @Override
    public void close() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        process.destroyForcibly();
    }
}
