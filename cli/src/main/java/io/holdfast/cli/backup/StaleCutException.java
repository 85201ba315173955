package io.holdfast.cli.backup;

import java.io.IOException;

/** The cluster has changed so that a cut cannot be completed. A new cut can succeed. */
final class StaleCutException extends IOException {
    private static final long serialVersionUID = 1;

    StaleCutException(String reason) {
        super(reason);
    }
}
