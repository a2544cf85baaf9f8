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
import org.jspecify.annotations.Nullable;

/// How Relais finds the LDAP entry for a user name. The name is escaped before it is inserted into
/// a filter or DN.
public sealed interface LdapUsers {
  /// The attributes that contain the user name.
  List<String> attributes();

  /// The DN consists of the user name and a fixed parent.
  record Direct(String attribute, String parent) implements LdapUsers {
    private static final Pattern TEMPLATE = Pattern.compile("([\\w-]+)=\\$\\{username},([^$]+)");

    /// @throws IllegalArgumentException if the template is invalid. The message describes the
    ///   problem
    public static Direct parse(String template) {
      Matcher parts = TEMPLATE.matcher(template);
      if (!parts.matches() || !DN.isValidDN(parts.group(2))) {
        throw new IllegalArgumentException(
            "must look like uid=${username},ou=devices,dc=example,dc=com");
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

  /// Active Directory accepts `user@domain` instead of a DN. Relais binds with that name, and then
  /// searches for the user's own entry.
  record Principal(String domain, String baseDn) implements LdapUsers {
    static final String PREFIX = USERNAME + "@";

    /// @param baseDn the search base, or null to derive it from the domain
    /// @throws IllegalArgumentException if the template is invalid. The message describes the
    ///   problem
    static Principal parse(String template, @Nullable String baseDn) {
      String domain = template.substring(PREFIX.length());
      if (!domain.matches("[\\w-]+(\\.[\\w-]+)*")) {
        throw new IllegalArgumentException("must look like ${username}@example.com");
      }
      return new Principal(domain, baseDn == null ? "dc=" + domain.replace(".", ",dc=") : baseDn);
    }

    String name(String username) {
      return username + "@" + domain;
    }

    /// Returns a filter for the user's entry. It matches both `userPrincipalName` and
    /// `sAMAccountName`, because Active Directory accepts a bind with either name.
    Filter filter(String username) {
      return Filter.createORFilter(
          Filter.createEqualityFilter("userPrincipalName", name(username)),
          Filter.createEqualityFilter("sAMAccountName", username));
    }

    @Override
    public List<String> attributes() {
      return List.of("userPrincipalName", "sAMAccountName");
    }
  }

  /// A service account searches for the entry.
  record Search(String baseDn, String template) implements LdapUsers {
    private static final Pattern COMPARISON = Pattern.compile("\\(([\\w-]+)=\\$\\{username}\\)");

    /// @throws IllegalArgumentException if the filter is invalid. The message describes the problem
    public static Search parse(String baseDn, String template) {
      if (!COMPARISON.matcher(template).find()
          || COMPARISON.matcher(template).replaceAll("").contains("${")) {
        throw new IllegalArgumentException(
            "must compare an attribute with the whole user name, like (uid=${username}), and have no other placeholders");
      }
      var search = new Search(baseDn, template);
      try {
        var unused = search.filter(Directory.PROBE);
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
      return COMPARISON
          .matcher(template)
          .results()
          .map(match -> match.group(1))
          .distinct()
          .toList();
    }
  }
}
