package io.holdfast.node.gateway.http;

/**
 * The pages that the gRPC port serves: only those of Google's Pub/Sub emulator, which has one address for gRPC and REST. An operator may
 * have closed the HTTP port to these clients.
 */
record GrpcPortPages(AllPages all) implements Pages {
    @Override
    public Opened open(RequestHead head) {
        if (ProjectPages.has(head.path())) {
            return all.open(head);
        }
        if (head.isGet() && head.path().equals("/")) { // scripts wait for this answer of the emulator
            return Opened.withoutBody(
                    all.isServing() ? Answer.text(200, "Ok") : Answer.text(503, "the node is starting"));
        }
        throw Problems.notFound("use the node's HTTP port: its gRPC port has only the paths below /v1/projects");
    }

    @Override
    public Answer refusal(Throwable failure, RequestHead head) {
        return all.refusal(failure, head);
    }
}
