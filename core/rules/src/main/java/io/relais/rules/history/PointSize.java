package io.relais.rules.history;

import io.relais.spi.Point;
import java.util.List;
import java.util.Map;

/// Estimates the heap that points use, so that a batch can be limited by bytes.
public final class PointSize {
  /// The overhead of a point, a tag or a field.
  public static final int OBJECT_BYTES = 64;

  private PointSize() {}

  public static long of(Point point) {
    long bytes = OBJECT_BYTES + ofValues(point.fields());
    if (point.tags() instanceof KeyedTags tags) {
      bytes += (long) OBJECT_BYTES * tags.size() + tags.key.length();
    } else {
      for (Map.Entry<String, String> tag : point.tags().entrySet()) {
        bytes += (long) OBJECT_BYTES + tag.getKey().length() + tag.getValue().length();
      }
    }
    for (Point.Field field : point.fields()) {
      bytes += field.name().length();
    }
    return bytes;
  }

  /// Returns the size of fields without their names, which stored points share.
  public static long ofValues(List<Point.Field> fields) {
    long bytes = 0;
    for (Point.Field field : fields) {
      bytes += (long) OBJECT_BYTES + (field.text() == null ? 0 : field.text().length());
    }
    return bytes;
  }
}
