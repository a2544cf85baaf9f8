package io.relais.plugins.ldap;

import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchScope;
import io.relais.broker.access.Groups;
import io.relais.connectors.directory.Directory;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the groups of a user. The name of a group is its `cn`.
record LdapGroups(String baseDn, String template) {
  static final String DEFAULT_FILTER =
      "(|(member=${dn})(uniqueMember=${dn})(memberUid=${username}))";

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(dn|username)}");

  /// @throws IllegalArgumentException if the filter is invalid. The message describes the problem
  void check() {
    if (!PLACEHOLDER.matcher(template).find()
        || PLACEHOLDER.matcher(template).replaceAll("").contains("${")) {
      throw new IllegalArgumentException(
          "must contain ${dn} or ${username} and no other placeholder, like (member=${dn})");
    }
    try {
      var unused = filter(baseDn, Directory.PROBE);
    } catch (LDAPException e) {
      throw new IllegalArgumentException("is not an LDAP filter: " + e.getMessage(), e);
    }
  }

  List<String> of(String dn, String username, LDAPConnection connection) throws IOException {
    try {
      var request = new SearchRequest(baseDn, SearchScope.SUB, filter(dn, username), "cn");
      request.setSizeLimit(Groups.GROUPS_MAX + 1);
      return connection.search(request).getSearchEntries().stream()
          .flatMap(group -> group.getAttributes().stream())
          .flatMap(names -> Stream.of(names.getValues()))
          .toList();
    } catch (LDAPException e) {
      throw new IOException(
          "the search for groups below %s failed: %s"
              .formatted(baseDn, e.getResultCode().getName()));
    }
  }

  private Filter filter(String dn, String username) throws LDAPException {
    return Filter.create(
        PLACEHOLDER
            .matcher(template)
            .replaceAll(
                match ->
                    Matcher.quoteReplacement(
                        Filter.encodeValue(match.group(1).equals("dn") ? dn : username))));
  }
}
