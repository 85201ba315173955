package io.holdfast.cli;

/** Opens each fixture ten years after it was written. */
class AgedFixturesTest extends FixturesTest {
    @Override
    FixtureAge age() {
        return FixtureAge.TEN_YEARS;
    }

    @Override
    String restoringEngine() {
        return "shared";
    }
}
