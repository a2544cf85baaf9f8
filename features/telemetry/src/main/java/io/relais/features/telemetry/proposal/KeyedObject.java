package io.relais.features.telemetry.proposal;

import io.relais.features.telemetry.proposal.Batch.KeyRole;
import io.relais.rules.rule.Quality;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The objects at one path in the samples. Decides whether their keys are data, as in `{"Oven":
/// [...], "Freezer": [...]}`, or just field names.
///
/// Owner: one proposal.
final class KeyedObject {
  private static final int DEPTH_MAX = 6;

  /// Matches the usual names for a list of measured values.
  private static final Pattern LIST_NAME =
      Pattern.compile(
          "[a-z][a-zA-Z_]*s|(?i:(.*[_a-z])?(data|values|readings|records|messages|measurements|samples|items|metrics|events|points|results|telemetry|payload|body|log|history|buffer|batch|list)|d)");

  /// Matches the names of the components of a single quantity.
  private static final Pattern COMPONENT =
      Pattern.compile("(?i)value|val|x|y|z|min|max|avg|mean|data|raw");

  /// A MAC address, an EUI or a serial number.
  private static final Pattern ADDRESS =
      Pattern.compile("(?=(.*\\d){2})(0x)?\\p{XDigit}{2}([:-]?\\p{XDigit}){4,}");

  /// What the keys of the JSON objects stand for.
  ///
  /// @param hasArrays whether each key maps to an array whose elements are stored separately
  record Keys(KeyRole role, boolean hasArrays) {}

  /// @param quantities the innermost keys of the measured numbers in the value, at any depth
  private record Member(String key, Object value, Set<String> quantities, boolean hasTime) {
    boolean hasReadings() {
      return hasTime || !quantities.isEmpty();
    }
  }

  private final String path;
  // the JSON members whose values are objects or arrays of objects
  private final List<Member> members = new ArrayList<>();
  private boolean hasTimeKeys;
  private boolean hasOtherContainers;
  private boolean hasSingleValues;
  private boolean namesDevice;

  /// @param path the path from the root of the payload, which is shown in questions to the user
  /// @param isOfDevice whether a key of an enclosing object identifies a device
  KeyedObject(String path, boolean isOfDevice) {
    namesDevice = isOfDevice;
    this.path = path;
  }

  void add(Sample sample, Map<?, ?> object) {
    object.forEach((key, value) -> add(sample, key.toString(), value));
  }

  private void add(Sample sample, String key, @Nullable Object value) {
    boolean isTimeKey = TimeProposal.isTime(key, sample);
    hasTimeKeys |= isTimeKey;
    hasOtherContainers |= !isTimeKey && Trees.isContainer(value);
    if (value instanceof Map
        || (value instanceof List<?> list
            && !list.isEmpty()
            && Trees.isContainer(list.getFirst())
            && !BatchProposal.isOfGateways(key))) {
      Set<String> quantities = new HashSet<>();
      members.add(new Member(key, value, quantities, survey(sample, key, value, 0, quantities)));
    } else if (value != null && !Trees.isContainer(value) && !isTimeKey) {
      hasSingleValues = true;
      namesDevice |= TagProposal.isOfDevice(key) || key.matches("(?i)id|sn|name|device");
    }
  }

  /// Searches a parsed payload value for timestamps and measured numbers, down to [#DEPTH_MAX].
  ///
  /// @param quantities receives the keys of the measured numbers
  /// @return whether any key or value inside `tree` is a timestamp
  private static boolean survey(
      Sample sample, String key, @Nullable Object tree, int depth, Set<String> quantities) {
    if (tree == null || depth > DEPTH_MAX) {
      return false;
    }
    if (!Trees.isContainer(tree)) {
      String text = Trees.text(tree);
      boolean isTime = TimeProposal.isTime(text, sample);
      if (!isTime && Texts.isQuantity(text) && !Part.isBookkeeping(key)) {
        quantities.add(TimeProposal.isTime(key, sample) ? "value" : key);
      }
      return isTime;
    }
    boolean hasTime = false;
    for (Map.Entry<?, ?> member : Trees.members(tree).entrySet()) {
      String inner = member.getKey().toString();
      hasTime |= TimeProposal.isTime(inner, sample);
      hasTime |= survey(sample, inner, member.getValue(), depth + 1, quantities);
    }
    return hasTime;
  }

  /// Decides what the keys of the objects stand for, such as devices or times.
  ///
  /// @param isNested whether the objects are inside payload elements that an outer path, such as
  ///   `sensors.*`, selects
  /// @param hasValuesOutside whether there are measured numbers outside the objects
  /// @return null if the keys are just field names
  @Nullable Keys decide(boolean isNested, boolean hasValuesOutside, Questions questions) {
    if (hasTimeKeys && !hasOtherContainers) {
      return new Keys(KeyRole.TIME, members.stream().anyMatch(KeyedObject::isArray));
    }
    List<Member> arrays =
        members.stream().filter(member -> isArray(member) && member.hasReadings()).toList();
    if (distinctKeys(arrays) > 1 && (haveTimes(arrays) || areAlike(arrays))) {
      // If an outer key already names the device, a key whose array holds single values names a
      // quantity, such as temperature, and not another device.
      boolean areQuantities =
          namesDevice
              && arrays.stream()
                  .allMatch(member -> member.quantities.stream().allMatch(Quality::isValueKey));
      return new Keys(ask(arrays, !areQuantities, questions) ? KeyRole.DEVICE : KeyRole.NAME, true);
    }
    if (members.isEmpty() || !members.stream().allMatch(Member::hasReadings)) {
      return null;
    }
    boolean areAddresses =
        members.stream().allMatch(member -> ADDRESS.matcher(member.key).matches());
    boolean hasArrays = arrays.size() == members.size();
    if (distinctKeys(members) == 1) {
      boolean mayBeDevice =
          areAddresses
              || (hasArrays
                  && !isNested
                  && !hasSingleValues
                  && !hasValuesOutside
                  && haveTimes(members)
                  && members.stream().noneMatch(KeyedObject::hasInnerArrays)
                  && !LIST_NAME.matcher(members.getFirst().key).matches());
      return mayBeDevice && ask(members, true, questions)
          ? new Keys(KeyRole.DEVICE, hasArrays)
          : null;
    }
    if (!arrays.isEmpty() || !(haveTimes(members) || areAlike(members) || areAddresses)) {
      return null;
    }
    boolean guess =
        areAddresses
            || (haveTimes(members)
                ? !(isNested && areComponents(members))
                : !hasSingleValues && !hasValuesOutside && !areComponents(members));
    return ask(members, guess, questions) ? new Keys(KeyRole.DEVICE, false) : null;
  }

  private boolean ask(List<Member> examples, boolean guess, Questions questions) {
    return questions.ask(Questions.Kind.KEYS, Trees.join(path, examples.getFirst().key), guess);
  }

  private static boolean isArray(Member member) {
    return member.value instanceof List;
  }

  /// Whether the elements of this JSON member contain arrays. If so, the member is a list of
  /// devices, and not a list of one device's buffered values.
  private static boolean hasInnerArrays(Member member) {
    return Trees.members(member.value).values().stream()
        .flatMap(element -> Trees.members(element).values().stream())
        .anyMatch(List.class::isInstance);
  }

  private static long distinctKeys(List<Member> candidates) {
    return candidates.stream().map(Member::key).distinct().count();
  }

  private static boolean haveTimes(List<Member> candidates) {
    return candidates.stream().allMatch(Member::hasTime);
  }

  /// Whether each JSON member shares at least one measured value name, such as `temp`, with the
  /// first member.
  private static boolean areAlike(List<Member> candidates) {
    return candidates.stream()
        .noneMatch(
            member -> Collections.disjoint(member.quantities, candidates.getFirst().quantities));
  }

  private static boolean areComponents(List<Member> candidates) {
    return candidates.stream()
        .allMatch(member -> member.quantities.stream().anyMatch(COMPONENT.asMatchPredicate()));
  }
}
