/**
 * HTTP: the API as JSON, records and events as they come, the files of the console, health checks and metrics. Which path leads to which
 * call is written in the API's definition, in the options {@code google.api.http}.
 *
 * <p>An API that is written twice comes to differ. So each call names its path in the option {@code google.api.http}, and this package runs
 * it behind the same guard. {@code RouteTest} fails for a call without a path.
 *
 * <p>Values of records are text, not Base64 as in Protobuf's JSON. Many words are valid Base64, and would be stored as other bytes without
 * an error.
 *
 * <p>The id of an event has the positions in all partitions, because browsers remember only the last id. So nodes store nothing about a
 * stream.
 *
 * <p>A session is a text that a node has signed with its certificate's key, so a login writes no metadata. It contains a hash of the stored
 * password, and ends when that changes.
 *
 * <p>The cookie is {@code SameSite=Strict}, and nodes check {@code Origin} and {@code Sec-Fetch-Site}. So forms need no token.
 *
 * <p>Pub/Sub's emulator has one address, so the gRPC port passes connections of HTTP/1 to the HTTP server ({@code OptionalHttp1}). They
 * reach only Pub/Sub's paths. A client that offers both versions of HTTP in its TLS handshake gets gRPC, because proxies for gRPC can offer
 * both.
 */
@NullMarked
package io.holdfast.node.gateway.http;

import org.jspecify.annotations.NullMarked;
