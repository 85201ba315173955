package io.holdfast.client;

import java.util.List;

/**
 * What a change of the engine does.
 *
 * @param before the engine that the partitions had or moved to before the call
 * @param partitions how many have to move
 * @param effects what clients and operators will notice
 * @param obstacles why the move should not start
 */
public record EnginePlan(Engine before, int partitions, List<String> effects, List<EngineFinding> obstacles) {}
