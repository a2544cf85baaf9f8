package io.relais.plugins.ldap;

import static io.relais.connectors.directory.Directory.USERNAME;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import io.relais.connectors.directory.Directory;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How Relais gets from a user name to an entry in LDAP. Both ways escape the name.
public sealed interface LdapUsers {
  /// The attributes that contain the user name.
  List<String> attributes();

  /// The DN consists of the user name and a fixed parent.
  record Direct(String attribute, String parent) implements LdapUsers {
    private static final Pattern TEMPLATE = Pattern.compile("([\\w-]+)=\\$\\{username},([^$]+)");

    /// @throws IllegalArgumentException with what is wrong
    public static Direct parse(String template) {
      Matcher parts = TEMPLATE.matcher(template);
      if (!parts.matches() || !DN.isValidDN(parts.group(2))) {
        throw new IllegalArgumentException(
            "is not like uid=${username},ou=devices,dc=example,dc=com");
      }
      return new Direct(parts.group(1), parts.group(2));
    }

    String dn(String username) {
      return new RDN(attribute, username) + "," + parent;
    }

    @Override
    public List<String> attributes() {
      return List.of(attribute);
    }
  }

  /// A service account searches for the entry.
  record Search(String baseDn, String template) implements LdapUsers {
    private static final Pattern COMPARISON = Pattern.compile("\\(([\\w-]+)=\\$\\{username}\\)");

    /// @throws IllegalArgumentException with what is wrong with the filter
    public static Search parse(String baseDn, String template) {
      if (!COMPARISON.matcher(template).find()
          || COMPARISON.matcher(template).replaceAll("").contains("${")) {
        throw new IllegalArgumentException(
            "must compare an attribute with the whole user name, like (uid=${username}), and have no other placeholders");
      }
      var search = new Search(baseDn, template);
      try {
        var _ = search.filter(Directory.PROBE);
      } catch (LDAPException e) {
        throw new IllegalArgumentException("is not an LDAP filter: " + e.getMessage(), e);
      }
      return search;
    }

    public static boolean isDn(String text) {
      return !text.isEmpty() && DN.isValidDN(text);
    }

    Filter filter(String username) throws LDAPException {
      return Filter.create(template.replace(USERNAME, Filter.encodeValue(username)));
    }

    @Override
    public List<String> attributes() {
      return COMPARISON.matcher(template).results().map(one -> one.group(1)).distinct().toList();
    }
  }
}
