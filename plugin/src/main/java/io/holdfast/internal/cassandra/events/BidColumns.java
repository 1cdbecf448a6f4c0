// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.TupleValue;
import com.datastax.oss.driver.api.core.type.DataTypes;
import com.datastax.oss.driver.api.core.type.TupleType;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.fence.Bid;
import io.holdfast.internal.fence.Owner;
import java.util.List;
import java.util.Set;

/** The columns {@code births} and {@code bids} of the table {@code streams}. */
final class BidColumns {
  /** A writer and its epoch. */
  private static final TupleType BIRTH = DataTypes.tupleOf(DataTypes.TIMEUUID, DataTypes.BIGINT);

  /** A writer, its epoch, the ended epoch and the head. */
  private static final TupleType BID =
      DataTypes.tupleOf(DataTypes.TIMEUUID, DataTypes.BIGINT, DataTypes.BIGINT, DataTypes.BIGINT);

  // The driver's search for the codec of a collection takes longer than the coding.
  static final TypeCodec<Set<TupleValue>> BIRTHS = TypeCodecs.setOf(TypeCodecs.tupleOf(BIRTH));
  static final TypeCodec<Set<TupleValue>> BIDS = TypeCodecs.setOf(TypeCodecs.tupleOf(BID));

  private BidColumns() {}

  static Set<TupleValue> of(Bid bid) {
    Owner owner = bid.owner();
    return Set.of(
        bid.isBirth()
            ? BIRTH.newValue(owner.writer(), owner.epoch())
            : BID.newValue(owner.writer(), owner.epoch(), bid.endedEpoch(), bid.head()));
  }

  static List<Bid> read(Row row, int column, TypeCodec<Set<TupleValue>> codec) {
    return row.isNull(column)
        ? List.of()
        : requireNonNull(row.get(column, codec)).stream().map(BidColumns::bid).toList();
  }

  private static Bid bid(TupleValue tuple) {
    Owner owner = new Owner(requireNonNull(tuple.getUuid(0), "a bid's writer"), tuple.getLong(1));
    return tuple.size() == 2
        ? Bid.birth(owner)
        : new Bid(owner, tuple.getLong(2), tuple.getLong(3));
  }
}
