package io.holdfast.chaos.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaCompatibility;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SchemaSettings;
import io.holdfast.client.SchemaVersion;
import java.util.List;
import java.util.Set;

/** The schema registry. */
final class SchemaPart implements Part {
    private int highestId;

    @Override
    public Set<String> components() {
        return Set.of();
    }

    @Override
    public int weight() {
        return 4;
    }

    @Override
    public void change(Step step) {
        SchemaAdmin schemas = step.client().schemas();
        String subject = "subject-" + step.below(2);
        switch (step.below(5)) {
            case 0 -> {
                SchemaVersion one = step.pick(schemas.versions(subject, true));
                step.say("delete", one);
                schemas.deleteVersion(subject, one.version(), one.isDeleted());
            }
            case 1 -> {
                step.say("set the compatibility of", subject);
                schemas.updateSettings(subject, SchemaSettings.of(step.pick(List.of(SchemaCompatibility.values()))));
            }
            default -> {
                step.say("register in", subject);
                highestId = Math.max(
                        highestId,
                        schemas.register(subject, titled(step.unique("s"))).id());
            }
        }
    }

    private static SchemaDefinition titled(String title) {
        return SchemaDefinition.of(SchemaFormat.JSON, "{\"title\":\"" + title + "\"}");
    }

    @Override
    public void see(Site site, View view) {
        SchemaAdmin schemas = site.client().schemas();
        for (SchemaVersion latest : schemas.subjects(true)) {
            String subject = latest.subject();
            view.put("settings of " + subject, schemas.settings(subject));
            view.putAll(
                    "versions of " + subject,
                    schemas.versions(subject, true).stream().map(one -> schemas.get(one.id())));
        }
    }

    @Override
    public void use(Site copy) {
        assertThat(copy.client().schemas().register("later", titled("later")).id())
                .as("an id that the source cannot have given")
                .isGreaterThan(highestId + 1_000_000);
    }
}
