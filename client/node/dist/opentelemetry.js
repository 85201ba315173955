"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.tracing = tracing;
const errors_1 = require("./errors");
const optional_1 = require("./optional");
const { context, propagation, SpanKind, SpanStatusCode, trace } = (0, optional_1.loadOptional)('@opentelemetry/api', () => require('@opentelemetry/api'));
/** Hooks that put the current context into each record, and run each handler in a span whose parent is that context. */
function tracing() {
    return {
        onSend(headers) {
            propagation.inject(context.active(), headers, {
                set(_, name, value) {
                    // A forwarded record has the context of its first sender.
                    const index = headers.findIndex(([other]) => other === name);
                    headers[index < 0 ? headers.length : index] = [name, value];
                },
            });
        },
        aroundHandler({ headers, topic, subject }, handle) {
            const parent = propagation.extract(context.active(), Object.fromEntries(headers.map(([name, value]) => [name, value?.toString()])));
            const destination = topic ?? subject;
            const attributes = { 'messaging.system': 'holdfast', 'messaging.operation.type': 'process', 'messaging.destination.name': destination };
            return trace.getTracer('holdfast-client').startActiveSpan(`process ${destination}`, { kind: SpanKind.CONSUMER, attributes }, parent, (span) => {
                try {
                    const result = handle();
                    if (result instanceof Promise)
                        return result.then((value) => end(span, value), (error) => fail(span, error));
                    return end(span, result);
                }
                catch (error) {
                    return fail(span, error);
                }
            });
        },
    };
}
function end(span, result) {
    span.end();
    return result;
}
function fail(span, error) {
    span.setStatus({ code: SpanStatusCode.ERROR, message: (0, errors_1.messageOf)(error) }).end();
    throw error;
}
