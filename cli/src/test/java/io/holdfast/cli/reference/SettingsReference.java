package io.holdfast.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Each {@link Setting}, with the comment that stands directly above its key in {@code holdfast.yaml}. */
final class SettingsReference {
    private SettingsReference() {}

    static Markdown generate() throws IOException {
        Map<String, String> comments = comments();
        Markdown page = new Markdown();
        String section = "";
        for (Setting setting : Setting.values()) {
            String comment = comments.get(setting.key());
            assertThat(comment)
                    .as("the comment above %s in deploy/holdfast.yaml", setting.key())
                    .isNotBlank();
            if (!setting.key().startsWith(section + ".")) {
                section = setting.key().replaceFirst("\\..*", "");
                page.paragraph("## " + section);
                if (!section.equals(setting.key()) && !comments.get(section).isEmpty()) {
                    page.paragraph(comments.get(section));
                }
                page.table("setting and variable", "default", "meaning");
            }
            page.row(
                    Markdown.code(setting.key()) + "<br>" + Markdown.code(setting.environmentName()),
                    Markdown.code(setting.defaultValue()),
                    comment);
        }
        return page;
    }

    private static Map<String, String> comments() throws IOException {
        Map<String, String> comments = new HashMap<>();
        List<String> path = new ArrayList<>();
        List<String> comment = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("..", "deploy", "holdfast.yaml"))) {
            String text = line.strip();
            if (text.startsWith("#")) {
                comment.add(text.substring(1).strip());
                continue;
            }
            if (!text.isEmpty()) {
                path.subList(line.indexOf(text) / 2, path.size()).clear();
                path.add(text.substring(0, text.indexOf(':')));
                comments.put(String.join(".", path), Markdown.escape(String.join(" ", comment)));
            }
            comment.clear();
        }
        return comments;
    }
}
