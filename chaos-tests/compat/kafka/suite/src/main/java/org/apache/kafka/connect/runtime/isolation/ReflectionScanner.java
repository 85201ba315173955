package org.apache.kafka.connect.runtime.isolation;

/**
 * Takes the place of Connect's class with this name, which searches all jars for plugins whenever a worker starts. This one reads only the
 * service manifests, as with {@code plugin.discovery=service_load}. They list all plugins of the tests.
 */
public final class ReflectionScanner extends ServiceLoaderScanner {}
