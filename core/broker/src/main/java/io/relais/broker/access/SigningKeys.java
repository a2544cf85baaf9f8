package io.relais.broker.access;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/// The keys in a JSON Web Key Set that are meant for verifying signatures. A key that is malformed
/// or of an unknown type is skipped, so that the other keys still work (RFC 7517, section 5).
///
/// @param total the number of entries in the set
/// @param unreadable how many entries are malformed or of an unknown type
public record SigningKeys(List<JWK> keys, int total, int unreadable) {
  /// @throws ParseException if the JSON object is not a key set
  public static SigningKeys parse(Map<String, Object> keySet) throws ParseException {
    List<Object> entries = JSONObjectUtils.getJSONArray(keySet, "keys");
    if (entries == null) {
      throw new ParseException("the key set has no member 'keys'", 0);
    }
    List<JWK> keys = new ArrayList<>();
    int unreadable = 0;
    for (Object entry : entries) {
      try {
        JWK key = JWK.parse(JsonMapper.shared().writeValueAsString(entry));
        if (isForSignatures(key)) {
          keys.add(key);
        }
      } catch (ParseException | RuntimeException unused) {
        // do not pass on the exception's message, which quotes the key
        unreadable++;
      }
    }
    return new SigningKeys(List.copyOf(keys), entries.size(), unreadable);
  }

  private static boolean isForSignatures(JWK key) {
    return (key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
        && (key.getKeyOperations() == null
            || key.getKeyOperations().isEmpty()
            || key.getKeyOperations().contains(KeyOperation.VERIFY));
  }
}
