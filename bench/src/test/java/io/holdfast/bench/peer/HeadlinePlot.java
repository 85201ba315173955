package io.holdfast.bench.peer;

import com.google.common.xml.XmlEscapers;
import java.util.List;
import java.util.Locale;

/** Draws the ratios of {@link HeadlineTable} as SVG. XChart has no horizontal bars, which the long titles need. */
final class HeadlinePlot {
    private static final int TITLES_WIDTH = 390;
    private static final int BARS_WIDTH = 400;
    private static final int ROW_HEIGHT = 26;
    private static final int TOP = 44;

    private static final String PICTURE = """
            <svg xmlns="http://www.w3.org/2000/svg" width="850" height="%1$d" font-family="sans-serif" font-size="13">
            <rect width="850" height="%1$d" fill="white"/>
            <text x="425" y="22" text-anchor="middle" font-size="15">Holdfast beside each peer: above 1, Holdfast is faster</text>
            <path d="M%2$d 36V%1$d" stroke="#999" stroke-dasharray="4"/>
            %3$s</svg>
            """;
    private static final String BAR = """
            <g transform="translate(%1$d %2$d)"><text x="-10" y="14" text-anchor="end">%3$s</text>\
            <rect width="%4$d" height="18" fill="%5$s"/><text x="%4$d" dx="6" y="14">%6$.2f</text></g>
            """;

    private HeadlinePlot() {}

    record Bar(String title, double ratio) {}

    static String svg(List<Bar> bars) {
        double unit = BARS_WIDTH / bars.stream().mapToDouble(Bar::ratio).reduce(1, Math::max);
        StringBuilder drawn = new StringBuilder();
        int y = TOP;
        for (Bar bar : bars) {
            drawn.append(String.format(
                    Locale.ROOT,
                    BAR,
                    TITLES_WIDTH,
                    y,
                    XmlEscapers.xmlContentEscaper().escape(bar.title),
                    Math.round(unit * bar.ratio),
                    bar.ratio >= 1 ? "#2f6fad" : "#e0a060",
                    bar.ratio));
            y += ROW_HEIGHT;
        }
        return String.format(Locale.ROOT, PICTURE, y, TITLES_WIDTH + Math.round(unit), drawn);
    }
}
