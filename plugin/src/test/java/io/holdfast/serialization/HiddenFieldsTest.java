// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Fields that Jackson does not write. */
@SuppressWarnings({"ArrayRecordComponent", "UnusedVariable", "UnusedMethod", "FieldCanBeLocal"})
class HiddenFieldsTest {
  @JsonIgnoreProperties(ignoreUnknown = true)
  static class Coded {
    public String getCode() {
      return "v";
    }
  }

  static class Voucher extends Coded {
    private long cents;

    Voucher worth(long value) {
      cents = value;
      return this;
    }

    public long cents() {
      return cents;
    }
  }

  static class Gift extends Voucher {}

  static class Settable extends Coded {
    private long cents;

    public void setCents(long cents) {
      this.cents = cents;
    }
  }

  static class Switched extends Coded {
    private boolean active = true;
    private int uses;

    int use() {
      return ++uses;
    }
  }

  record Nested(Voucher one) {}

  record Listed(List<Voucher> all) {}

  record InSet(Set<Voucher> all) {}

  record Mapped(Map<String, Optional<Voucher[]>> all) {}

  record Any(Object one) {}

  record Base(Coded one) {}

  static class Flat {
    @JsonUnwrapped public Voucher one = new Voucher();
  }

  private static EventSerializer serializer(Class<?> type) {
    return JsonEventSerializer.lossless().register("T", type).build();
  }

  private static void assertRefused(EventSerializer serializer, Object payload, String field) {
    assertThatExceptionOfType(SerializationException.class)
        .as("%s", payload.getClass())
        .isThrownBy(() -> serializer.serialize("T", payload))
        .withMessageContainingAll("'T'", "field '" + field + "'", "getter", "transient");
  }

  @Test
  void refusesAValueThatWouldBeLostWhereverItIs() {
    List<Function<Voucher, Object>> places =
        List.of(
            voucher -> voucher,
            voucher -> new Gift().worth(voucher.cents()),
            voucher -> {
              Settable settable = new Settable();
              settable.setCents(voucher.cents());
              return settable;
            },
            voucher -> {
              Flat flat = new Flat();
              flat.one = voucher;
              return flat;
            },
            Nested::new,
            Any::new,
            Base::new,
            voucher -> new Listed(List.of(new Voucher(), voucher)),
            voucher -> new InSet(Set.of(new Voucher(), voucher)),
            voucher -> new Mapped(Map.of("a", Optional.of(new Voucher[] {voucher}))));
    for (Function<Voucher, Object> place : places) {
      Object harmless = place.apply(new Voucher());
      Object lossy = place.apply(new Voucher().worth(500));
      EventSerializer serializer = serializer(harmless.getClass());
      if (harmless instanceof Any || harmless instanceof Base) {
        assertRefused(serializer, lossy, "cents");
        // Here any voucher loses its class.
        serializer = Serializers.JACKSON_2.allowingLoss(harmless.getClass());
      }
      serializer.serialize("T", harmless); // The next one has the same JSON.
      assertRefused(serializer, lossy, "cents");
    }
  }

  @Test
  void refusesItInASubclassThatComesLaterAndWithAnotherMapper() {
    EventSerializer serializer =
        JsonEventSerializer.lossless()
            .register("T", Base.class)
            .mapper(JsonMapper.builder().build())
            .build();
    serializer.serialize("T", new Base(new Coded()));
    assertRefused(serializer, new Base(new Voucher().worth(500)), "cents");
  }

  @Test
  void refusesTheLossOfAFieldWithoutAnAccessor() {
    EventSerializer serializer = serializer(Switched.class);
    serializer.serialize("T", new Switched());
    Switched off = new Switched();
    off.active = false;
    assertRefused(serializer, off, "active");
    Switched used = new Switched();
    used.use();
    assertRefused(serializer, used, "uses");
  }

  static class Line {
    public int cents;
    private @Nullable Invoice invoice;
  }

  @JsonIgnoreProperties("named")
  static class Invoice {
    private final Object lock = new Object();
    private List<Line> mLines = List.of();
    private int count;
    private transient int passing;
    @JsonIgnore private int ignored;
    private int named;
    private int byGetter;

    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    private int secret;

    public List<Line> getLines() {
      return mLines;
    }

    public void setLines(List<Line> lines) {
      mLines = new ArrayList<>(lines);
      count = lines.size();
      lines.forEach(line -> line.invoice = this);
    }

    @JsonIgnore
    public int getByGetter() {
      return byGetter;
    }
  }

  @Test
  void acceptsFieldsThatAreIgnoredOrComputedAgain() {
    Line line = new Line();
    line.cents = 5;
    Invoice invoice = new Invoice();
    invoice.setLines(List.of(line));
    invoice.passing = 1;
    invoice.ignored = 2;
    invoice.named = 3;
    invoice.byGetter = 4;
    invoice.secret = 5;
    assertThat(Serializers.JACKSON_2.allowingLoss(Invoice.class).serialize("T", invoice))
        .isEqualTo(Serializers.stored("{\"lines\":[{\"cents\":5}]}"));
  }

  static class Billed extends Coded {
    static final AtomicInteger DRAWN = new AtomicInteger();

    private @Nullable String label;

    public String label() {
      if (label == null) {
        label = "bill " + getCode();
      }
      return label;
    }

    public String drawReceiptNumber() {
      return "no. " + DRAWN.incrementAndGet();
    }
  }

  @Test
  void callsNoMethodButTheAccessor() {
    Billed billed = new Billed();
    assertThat(billed.label()).isEqualTo("bill v");
    Serializers.JACKSON_2.allowingLoss(Billed.class).serialize("T", billed);
    assertThat(Billed.DRAWN).hasValue(0);
  }

  static class Found extends Coded {
    private String geocache = "";

    public String geocache() {
      return geocache;
    }
  }

  static class Priced extends Coded {
    private long cachedAmount;

    public void setCents(long cents) {
      cachedAmount = cents;
    }
  }

  static class Prefixed {
    public String code = "";
    private long _cents;

    public long cents() {
      return _cents;
    }
  }

  @Test
  void findsTheAccessorOfAFieldWithAPrefix() {
    Prefixed prefixed = new Prefixed();
    prefixed._cents = 5;
    assertRefused(serializer(Prefixed.class), prefixed, "_cents");
  }

  @Test
  void judgesNoFieldByItsName() {
    Found found = new Found();
    found.geocache = "under the oak";
    assertRefused(serializer(Found.class), found, "geocache");
    Priced priced = new Priced();
    priced.setCents(5);
    assertRefused(serializer(Priced.class), priced, "cachedAmount");
  }
}
