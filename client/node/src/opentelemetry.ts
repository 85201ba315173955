/* eslint-disable @typescript-eslint/no-require-imports */
import type { Span } from '@opentelemetry/api';
import { messageOf } from './errors';
import { loadOptional } from './optional';
import type { Hooks } from './records';

const { context, propagation, SpanKind, SpanStatusCode, trace } =
  loadOptional<typeof import('@opentelemetry/api')>('@opentelemetry/api', () => require('@opentelemetry/api'));

/** Hooks that put the current context into each record, and run each handler in a span whose parent is that context. */
export function tracing(): Hooks {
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
          if (result instanceof Promise) return result.then((value: unknown) => end(span, value), (error) => fail(span, error)) as typeof result;
          return end(span, result);
        } catch (error) {
          return fail(span, error);
        }
      });
    },
  };
}

function end<Result>(span: Span, result: Result): Result {
  span.end();
  return result;
}

function fail(span: Span, error: unknown): never {
  span.setStatus({ code: SpanStatusCode.ERROR, message: messageOf(error) }).end();
  throw error;
}
