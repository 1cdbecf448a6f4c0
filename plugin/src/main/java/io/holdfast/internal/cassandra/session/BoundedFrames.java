// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.dse.protocol.internal.DseProtocolV1ClientCodecs;
import com.datastax.dse.protocol.internal.DseProtocolV2ClientCodecs;
import com.datastax.dse.protocol.internal.ProtocolV4ClientCodecsForDse;
import com.datastax.oss.driver.internal.core.context.DefaultDriverContext;
import com.datastax.oss.protocol.internal.Frame;
import com.datastax.oss.protocol.internal.FrameCodec;
import com.datastax.oss.protocol.internal.ProtocolV3ClientCodecs;
import com.datastax.oss.protocol.internal.ProtocolV5ClientCodecs;
import com.datastax.oss.protocol.internal.ProtocolV6ClientCodecs;
import io.netty.buffer.ByteBuf;

/**
 * The driver's codec, except that each frame takes exactly its declared length.
 *
 * <p>In protocol 5, frames follow each other in a segment. The driver (4.19) begins the next frame
 * behind the last field that it knows. It does not know the field {@code contentions} in the
 * timeout of a conditional write, takes these two bytes for a frame, and closes the connection.
 */
final class BoundedFrames extends FrameCodec<ByteBuf> {
  BoundedFrames(DefaultDriverContext context) {
    super(
        context.getPrimitiveCodec(),
        context.getCompressor(),
        new ProtocolV3ClientCodecs(),
        new ProtocolV4ClientCodecsForDse(),
        new ProtocolV5ClientCodecs(),
        new ProtocolV6ClientCodecs(),
        new DseProtocolV1ClientCodecs(),
        new DseProtocolV2ClientCodecs());
  }

  @Override
  public Frame decode(ByteBuf source) {
    return super.decode(source.readSlice(V3_ENCODED_HEADER_SIZE + decodeBodySize(source)));
  }
}
