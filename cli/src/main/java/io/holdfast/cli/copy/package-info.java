/** What a restore and a mirror share: they give read-only topics the state of an original. See docs/design/backups.md. */
@NullMarked
package io.holdfast.cli.copy;

import org.jspecify.annotations.NullMarked;
