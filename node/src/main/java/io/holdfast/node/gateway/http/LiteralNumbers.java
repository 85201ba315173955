package io.holdfast.node.gateway.http;

import java.math.BigDecimal;
import java.math.BigInteger;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;

/** A parser whose numbers are written again as they were sent. Java's own would turn 0.00000001 into 1E-8, and lose the sign of zero. */
final class LiteralNumbers extends JsonParserDelegate {
    private static final String NEGATIVE_ZERO = "-0";

    LiteralNumbers(JsonParser parser) {
        super(parser);
    }

    @Override
    public BigDecimal getDecimalValue() {
        return new LiteralDecimal(super.getDecimalValue(), getString());
    }

    @Override
    public NumberType getNumberType() {
        return isNegativeZero() ? NumberType.BIG_INTEGER : super.getNumberType();
    }

    @Override
    public BigInteger getBigIntegerValue() {
        return isNegativeZero() ? new NegativeZero() : super.getBigIntegerValue();
    }

    private boolean isNegativeZero() {
        return hasToken(JsonToken.VALUE_NUMBER_INT) && getString().equals(NEGATIVE_ZERO);
    }

    private static final class LiteralDecimal extends BigDecimal {
        private static final long serialVersionUID = 1;
        private final String literal;

        LiteralDecimal(BigDecimal value, String literal) {
            super(value.unscaledValue(), value.scale());
            this.literal = literal;
        }

        @Override
        public String toString() {
            return literal;
        }
    }

    private static final class NegativeZero extends BigInteger {
        private static final long serialVersionUID = 1;

        NegativeZero() {
            super("0");
        }

        @Override
        public String toString() {
            return NEGATIVE_ZERO;
        }
    }
}
