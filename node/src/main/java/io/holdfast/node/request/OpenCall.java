package io.holdfast.node.request;

/**
 * A call, subscription or consumer of any protocol whose client may receive data later. While it is in the {@link OpenCallRegistry}, its
 * permissions are checked again. Any thread; no method may block.
 */
public interface OpenCall {
    /** Ends what the client may no longer receive, because it has lost a permission or its credentials. */
    void checkAgain();

    /** Called every few seconds, because credentials expire without a change of the users. */
    default void checkCredentials() {
        checkAgain();
    }
}
