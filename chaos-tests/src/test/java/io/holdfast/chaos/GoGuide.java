package io.holdfast.chaos;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** The blocks of code in the guide for Go, as one program. */
final class GoGuide {
    static final String[] PAGES = {"docs/guide/go.md", "docs/guide/go-advanced.md"};

    private GoGuide() {}

    /** The first block of code creates the client. The last one is a test, which is only compiled. */
    static String program(Manual manual) throws IOException {
        List<String> blocks = manual.code("go", PAGES);
        String parts = blocks.subList(1, blocks.size() - 1).stream()
                .map(block -> "part(func(ctx context.Context, stop func()) {\n" + block + "})\n")
                .collect(Collectors.joining());
        return """
                package main
                import ("context"; "fmt"; "testing"; "time")
                import (holdfast "holdfast.invalid/client"; pb "holdfast.invalid/client/holdfastv1")
                import "holdfast.invalid/client/holdfastavro"
                import _ "holdfast.invalid/client/holdfastjson"
                import "holdfast.invalid/client/holdfastotel"
                import _ "holdfast.invalid/client/holdfastproto"
                import "holdfast.invalid/client/holdfasttest"
                func check(err error) { if err != nil { panic(err) } }
                func part(run func(context.Context, func())) {
                    ctx, stop := context.WithCancel(context.Background())
                    defer stop()
                    run(ctx, stop)
                }
                func main() {
                %s%s}
                %s""".formatted(blocks.getFirst(), parts, blocks.getLast());
    }
}
