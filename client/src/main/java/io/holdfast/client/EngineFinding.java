package io.holdfast.client;

/**
 * Something about the engine that an operator should know. The texts are for people, and can change.
 *
 * @param advice what to do about it
 */
public record EngineFinding(String problem, String advice) {}
