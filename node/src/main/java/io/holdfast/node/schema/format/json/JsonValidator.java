package io.holdfast.node.schema.format.json;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.path.NodePath;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.node.schema.format.SchemaWalk;
import java.util.Locale;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Checks records with networknt's validator, within limits. Any thread; one record at a time. */
final class JsonValidator {
    private static final int ERRORS_SHOWN = 3;

    private final com.networknt.schema.Schema schema;
    private JsonPatterns patterns = new JsonPatterns();

    /** @param document of a {@link JsonBundle} */
    JsonValidator(JsonNode document) {
        SchemaRegistryConfig config = SchemaRegistryConfig.builder()
                .locale(Locale.ENGLISH)
                .preloadSchema(false)
                .regularExpressionFactory(pattern -> text -> isFound(pattern, text))
                .build();
        schema = SchemaRegistry.withDialect(
                        Dialects.getDraft202012(),
                        registry -> registry.schemaRegistryConfig(config)
                                .schemaLoader(loader -> loader.allow(address -> false)))
                .getSchema(document);
    }

    private boolean isFound(String pattern, String text) {
        try {
            return patterns.isFound(pattern, text);
        } catch (SchemaException e) {
            // The library logs any other exception as an error.
            throw new com.networknt.schema.SchemaException(e.getMessage());
        }
    }

    synchronized void validate(JsonNode record) {
        patterns = new JsonPatterns();
        ExecutionContext run =
                new LimitedRun(schema.createExecutionContext(), new SchemaWalk("the check of the record"));
        try {
            schema.validate(run, record);
        } catch (com.networknt.schema.SchemaException e) {
            throw new SchemaException("cannot check the record: " + e.getMessage(), e);
        }
        if (!run.getErrors().isEmpty()) {
            throw new SchemaException(run.getErrors().stream()
                    .limit(ERRORS_SHOWN)
                    .map(JsonValidator::describe)
                    .distinct()
                    .collect(Collectors.joining("; ")));
        }
    }

    private static String describe(com.networknt.schema.Error error) {
        SchemaWalk walk = new SchemaWalk("the record");
        NodePath path = error.getInstanceLocation();
        for (int i = 0; i < path.getNameCount(); i++) {
            walk.enter(path.getElement(i));
        }
        return walk.describe(SchemaWalk.shortened(error.getMessage()));
    }

    private static final class LimitedRun extends ExecutionContext {
        /** One level of a record often takes three of a schema: a property, an alternative and a reference. */
        private static final int DEPTH_MAX = 3 * SchemaLimits.DEPTH_MAX;

        private final SchemaWalk walk;

        LimitedRun(ExecutionContext defaults, SchemaWalk walk) {
            super(defaults.getExecutionConfig());
            this.walk = walk;
        }

        @Override
        public void evaluationPathAddLast(String keyword) {
            walk.step(1);
            if (getEvaluationSchema().size() > DEPTH_MAX) {
                throw walk.error(
                        "the check of the record leads through more than " + DEPTH_MAX + " levels of the schema");
            }
            super.evaluationPathAddLast(keyword);
        }

        @Override
        public void evaluationPathAddLast(int index) {
            walk.step(1);
            super.evaluationPathAddLast(index);
        }

        @Override
        public void addError(com.networknt.schema.Error error) {
            walk.step(50); // an error also takes memory
            super.addError(error);
        }
    }
}
