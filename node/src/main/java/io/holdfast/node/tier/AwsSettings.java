package io.holdfast.node.tier;

import java.net.URI;
import java.util.Optional;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;

/** Finds settings as AWS tools do: in the environment, then in the profile. */
public final class AwsSettings {
    private static final String SERVICES = "services";

    private AwsSettings() {}

    static Optional<Region> region() {
        return SdkSystemSetting.AWS_REGION
                .getStringValue()
                .filter(name -> !name.isBlank())
                .or(() -> variable("AWS_DEFAULT_REGION"))
                .or(() -> property(ProfileProperty.REGION))
                .map(Region::of);
    }

    /** Of a compatible server; empty for AWS. */
    public static Optional<URI> endpoint() {
        boolean isIgnored = variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
                .or(() -> property(ProfileProperty.IGNORE_CONFIGURED_ENDPOINT_URLS))
                .map(Boolean::parseBoolean)
                .orElse(false);
        return variable("AWS_ENDPOINT_URL_S3")
                .or(() -> variable("AWS_ENDPOINT_URL"))
                .or(() -> property(SERVICES)
                        .flatMap(name -> ProfileFile.defaultProfileFile().getSection(SERVICES, name))
                        .flatMap(services -> services.property("s3." + ProfileProperty.ENDPOINT_URL)))
                .or(() -> property(ProfileProperty.ENDPOINT_URL))
                .filter(address -> !isIgnored)
                .map(URI::create);
    }

    /** @param refusal of the SDK, which lists each place where it has looked */
    static String adviceOnCredentials(String refusal) {
        if (refusal.contains("service module must be on the class path")) {
            return "profile " + profile() + " needs aws sso login or aws login, which Holdfast cannot use itself."
                    + " Choose another profile with the line: credential_process = aws configure export-credentials --profile "
                    + profile();
        }
        return variable("AWS_ROLE_ARN").or(() -> variable("AWS_PROFILE")).isPresent()
                ? refusal
                : "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE";
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
    }

    private static Optional<String> property(String name) {
        return ProfileFile.defaultProfileFile().profile(profile()).flatMap(profile -> profile.property(name));
    }

    private static String profile() {
        return ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    }
}
