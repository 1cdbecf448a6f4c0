// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.session.ProgrammaticArguments;
import com.datastax.oss.driver.api.core.ssl.SslEngineFactory;
import com.datastax.oss.driver.internal.core.channel.WriteCoalescer;
import com.datastax.oss.driver.internal.core.context.DefaultDriverContext;
import com.datastax.oss.driver.internal.core.context.DefaultNettyOptions;
import com.datastax.oss.driver.internal.core.context.NettyOptions;
import com.datastax.oss.protocol.internal.FrameCodec;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.Optional;

/**
 * Builds sessions with {@link BoundedFrames} and {@link DeferredFlush}. The driver has no such
 * settings.
 */
public final class DriverSessions extends CqlSessionBuilder {
  private final boolean isOwn;

  /** Pass true if Holdfast closes the session. */
  public DriverSessions(boolean isOwn) {
    this.isOwn = isOwn;
  }

  @Override
  protected DriverContext buildContext(DriverConfigLoader loader, ProgrammaticArguments given) {
    return new DefaultDriverContext(loader, given) {
      @Override
      protected FrameCodec<ByteBuf> buildFrameCodec() {
        return new BoundedFrames(this);
      }

      @Override
      protected WriteCoalescer buildWriteCoalescer() {
        return DeferredFlush.around(super.buildWriteCoalescer());
      }

      @Override
      protected Optional<SslEngineFactory> buildSslEngineFactory(SslEngineFactory ofBuilder) {
        try {
          return super.buildSslEngineFactory(ofBuilder);
        } catch (IllegalArgumentException e) {
          throw TlsFailures.ofSetup(getConfig().getDefaultProfile(), e);
        }
      }

      @Override
      protected NettyOptions buildNettyOptions() {
        return isOwn ? new PromptExit(this) : super.buildNettyOptions();
      }
    };
  }

  /**
   * To end its threads, Netty starts one that would keep the JVM alive for a second. An interrupt
   * ends that thread as soon as it has no tasks.
   */
  private static final class PromptExit extends DefaultNettyOptions {
    PromptExit(DefaultDriverContext context) {
      super(context);
    }

    @Override
    public Future<Void> onClose() {
      return super.onClose()
          .addListener(closed ->
              GlobalEventExecutor.INSTANCE.execute(() -> Thread.currentThread().interrupt()));
    }
  }
}
