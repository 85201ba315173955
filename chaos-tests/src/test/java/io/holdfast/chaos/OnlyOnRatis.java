package io.holdfast.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;

/** A test of something that the shared engine does not have: hibernation, a Raft folder for each partition, or records that are written once. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("only-ratis")
@DisabledIfEnvironmentVariable(named = "HOLDFAST_PARTITIONS_ENGINE", matches = "shared")
public @interface OnlyOnRatis {}
