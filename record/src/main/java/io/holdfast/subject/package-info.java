/**
 * Subjects, filters, and the search for matches. This package knows neither nodes nor packets.
 *
 * <p>{@code FilterMap} keeps filters sorted instead of in a tree, so that their memory depends only on their length.
 */
@NullMarked
package io.holdfast.subject;

import org.jspecify.annotations.NullMarked;
