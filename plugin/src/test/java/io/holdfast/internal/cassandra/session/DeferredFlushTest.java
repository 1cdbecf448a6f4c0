// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.session.ProgrammaticArguments;
import com.datastax.oss.driver.internal.core.channel.WriteCoalescer;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import io.holdfast.internal.async.DeferredActions;
import io.holdfast.test.Patience;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which requests of Holdfast's sessions share a packet. */
class DeferredFlushTest {
  private final WriteCoalescer coalescer =
      ((InternalDriverContext)
              new DriverSessions(/* isOwn= */ false)
                  .buildContext(
                      DriverConfigLoader.fromString(""), ProgrammaticArguments.builder().build()))
          .getWriteCoalescer();
  private final EventLoop loop = new DefaultEventLoop();
  private final Channel channel = new LocalChannel();
  private final BlockingQueue<List<Object>> packets = new LinkedBlockingQueue<>();

  private final class Wire extends ChannelOutboundHandlerAdapter {
    private final List<Object> written = new ArrayList<>();

    @Override
    public void write(ChannelHandlerContext context, Object request, ChannelPromise sent) {
      written.add(request);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      if (!written.isEmpty()) {
        packets.add(List.copyOf(written));
        written.clear();
      }
    }
  }

  @BeforeEach
  void connect() throws InterruptedException {
    channel.pipeline().addLast(new Wire());
    var _ = loop.register(channel).sync();
  }

  @AfterEach
  void close() {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private void send(String request) {
    var _ = coalescer.writeAndFlush(channel, request);
  }

  /** Gives the connection's thread the chance to send the request alone. */
  private void sendSlowly(String request) {
    send(request);
    var _ = loop.submit(() -> {}).syncUninterruptibly();
  }

  @Test
  void requestsOfOneStepAndOfItsDeferredWorkShareAPacket() throws InterruptedException {
    DeferredActions.runAfter(() -> {
      sendSlowly("event");
      DeferredActions.defer(() -> {
        sendSlowly("copy");
        sendSlowly("log row");
      });
    });

    assertThat(Patience.take(packets)).containsExactly("event", "copy", "log row");
  }

  @Test
  void aBusyConnectionJoinsTheRequestsOfSeveralSteps() throws InterruptedException {
    CompletableFuture<Void> free = new CompletableFuture<>();
    loop.execute(free::join);
    DeferredActions.runAfter(() -> send("first"));
    DeferredActions.runAfter(() -> send("second"));
    free.complete(null);

    assertThat(Patience.take(packets)).containsExactly("first", "second");
  }

  @Test
  void anyOtherRequestLeavesAtOnce() throws InterruptedException {
    send("alone");

    assertThat(Patience.take(packets)).containsExactly("alone");
  }

  @Test
  void aRequestOnAClosedSessionFails() throws InterruptedException {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();

    assertThat(DeferredActions.getAndRun(() -> coalescer.writeAndFlush(channel, "late")).cause())
        .isNotNull();
  }
}
