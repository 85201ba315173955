/** Copies topics from another cluster with their offsets, and changes which of the two takes writes. See docs/design/backups.md. */
@NullMarked
package io.holdfast.cli.mirror;

import org.jspecify.annotations.NullMarked;
