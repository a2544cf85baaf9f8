/// The interfaces for extending Relais with authenticators, authorizers, interceptors, sinks and
/// sources.
///
/// ```java
/// import io.relais.spi.*;
/// import java.util.List;
///
/// class StampPlugin implements Plugin {
///   record Stamp(@Key("Name of this site.") String site) implements Interceptor.Settings {
///     @Override
///     public Interceptor open() {
///       return (client, message) -> message.withUserProperty("site", site);
///     }
///   }
///
///   @Override
///   public String name() {
///     return "stamp";
///   }
///
///   @Override
///   public List<Extension> extensions() {
///     return List.of(new Extension("stamp", "Site stamp", Stamp.class));
///   }
/// }
/// ```
///
/// To install this plugin, make the class public and list it in
/// `META-INF/services/io.relais.spi.Plugin`. Setting `interceptors.stamp.site` then enables the
/// interceptor.
///
/// Start with [io.relais.spi.Plugin]. [io.relais.spi.Extension] lists the interfaces that you can
/// implement, and `docs/plugins.md` is the guide.
///
/// Parameters and return values are never null unless they are annotated with `@Nullable`. This
/// package is published: code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.spi;

import org.jspecify.annotations.NullMarked;
