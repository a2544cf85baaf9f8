/// The building blocks of the built-in sinks, which any plugin can use.
///
/// ```java
/// import static java.nio.charset.StandardCharsets.UTF_8;
///
/// import io.relais.spi.*;
/// import io.relais.spi.toolkit.*;
/// import java.io.IOException;
/// import java.net.URI;
/// import java.util.List;
///
/// record PostSink(URI url, HttpSender http, Bisector<Point> bisector) implements Sink {
///   @Override
///   public void write(Batch batch, Rejections rejections)
///       throws IOException, InterruptedException {
///     Bisector.writePoints(bisector, batch, this::post, rejections);
///   }
///
///   private Bisector.Outcome post(List<Point> points) throws IOException, InterruptedException {
///     byte[] body = Toolkit.get().json(points).getBytes(UTF_8);
///     return http.post(url, "application/json", body).outcome(http::describe);
///   }
///
///   @Override
///   public void close() {
///     http.close();
///   }
/// }
/// ```
///
/// This sink posts points as JSON, and Relais sets aside the points that the server refuses. Create
/// its components with [Toolkit#http] and [Bisector#ofPoints].
///
/// Use a [Bisector] if the destination accepts or refuses a request as a whole, and [Receipts] if
/// it acknowledges each item. [ConnectionKeys] provides the standard login and TLS settings. The
/// guide is `docs/plugins.md`.
///
/// This package is published: code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.spi.toolkit;

import org.jspecify.annotations.NullMarked;
