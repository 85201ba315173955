package io.holdfast.node.gateway;

import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UploadBuffer;
import io.holdfast.node.request.UploadMemory;
import io.holdfast.node.request.UploadMemory.Upload;
import io.netty.buffer.ByteBuf;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The incomplete bodies of one {@link CommandConnection}. On the event loop. */
final class PartialBodies {
    private final CommandConnection connection;
    private final Upload upload;
    private final Set<Body> open = new HashSet<>();

    PartialBodies(CommandConnection connection, Upload upload) {
        this.connection = connection;
        this.upload = upload;
    }

    PartialBody begin(int bytesMax) {
        Body body = new Body(upload.begin(connection.socket().channel().alloc(), bytesMax));
        open.add(body);
        return body;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void discardAll() {
        List.copyOf(open).forEach(Body::discard);
    }

    private final class Body implements PartialBody {
        private final UploadBuffer buffer;

        Body(UploadBuffer buffer) {
            this.buffer = buffer;
        }

        @Override
        public void add(ByteBuf bytes) {
            if (open.size() > 1 && upload.isTooLarge()) {
                throw UploadMemory.exhausted();
            }
            if (open.contains(this)) {
                buffer.add(bytes, bytes.readableBytes());
            }
        }

        @Override
        public void finish(Consumer<byte[]> then) {
            if (!open.contains(this)) {
                return;
            }
            CompletableFuture<RequestMemory.Request> reserved = buffer.loadAfter(connection.reserve(buffer.size()));
            if (reserved.isDone()) {
                pass(reserved.join(), then);
            } else {
                connection.pauseUntil(reserved.thenAcceptAsync(held -> pass(held, then), connection.loop()));
            }
        }

        private void pass(RequestMemory.Request held, Consumer<byte[]> then) {
            try {
                if (open.contains(this)) {
                    byte[] whole = buffer.toArray();
                    discard();
                    then.accept(whole);
                }
            } catch (RuntimeException e) {
                connection.socket().channel().pipeline().fireExceptionCaught(e);
            } finally {
                held.end();
            }
        }

        void discard() {
            if (open.remove(this)) {
                buffer.release();
            }
        }
    }
}
