package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.access.AuthenticationSource.Step;
import io.relais.protocol.ReasonCode;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The server side of one login with SCRAM-SHA-256 (RFC 5802, RFC 7677), without channel binding. A
/// user name that has no verifier gets the same responses as a user with a wrong password.
///
/// Owner: one step runs at a time. A step begins on the connection's loop, and the proof is checked
/// on a [Passwords] thread. Limits: two messages of up to [#MESSAGE_BYTES_MAX] bytes each.
final class ScramExchange implements AuthenticationSource.Exchange {
  static final String METHOD = "SCRAM-SHA-256";
  static final int MESSAGE_BYTES_MAX = 2_048;

  // The grammar of RFC 5802, section 7. Extensions are ignored, except `m`, which must be refused.
  private static final String NAME = "(?:[^,=\\x00]|=2C|=3D)++";
  private static final String EXTENSIONS = "(?:,[A-Za-ln-z]=[^,\\x00]++)*";
  private static final Pattern FIRST =
      Pattern.compile(
          "(?<header>[ny],(?:a=(?<actsAs>%s))?,)(?<bare>n=(?<name>%s),r=(?<nonce>[!-~&&[^,]]++)%s+)"
              .formatted(NAME, NAME, EXTENSIONS));
  private static final Pattern LAST =
      Pattern.compile("c=(?<header>[^,]++),r=(?<nonce>[^,]++)" + EXTENSIONS + "+");
  private static final Pattern PROOF = Pattern.compile(",p=([A-Za-z0-9+/]{43}=)\\z");

  /// The state that the first step saves for the second step.
  ///
  /// @param user the user, or null if there is no such user
  /// @param header the start of the client's first message in Base64, which the client must repeat
  /// @param messages the first messages of the client and the server, in the form that the proof
  ///   covers
  private record Challenge(
      String username,
      BuiltInUsers.@Nullable Found user,
      ScramVerifier verifier,
      String header,
      String nonce,
      String messages) {}

  private final BuiltInUsers users;
  private final DecoySalts salts;
  private final Client client;
  private final String serverNonce;
  private @Nullable Challenge challenge;

  ScramExchange(BuiltInUsers users, DecoySalts salts, Client client) {
    this(users, salts, client, ScramVerifier.base64(ScramVerifier.random(18)));
  }

  ScramExchange(BuiltInUsers users, DecoySalts salts, Client client, String serverNonce) {
    this.users = users;
    this.salts = salts;
    this.client = client;
    this.serverNonce = serverNonce;
  }

  @Override
  public void step(byte @Nullable [] data, Consumer<Step> next) {
    String message = data == null || data.length > MESSAGE_BYTES_MAX ? null : text(data);
    if (message == null) {
      next.accept(
          wrong("a SCRAM message must be UTF-8 text of up to " + MESSAGE_BYTES_MAX + " bytes"));
    } else if (challenge == null) {
      onFirst(message, next);
    } else {
      onLast(message, challenge, next);
    }
  }

  private static @Nullable String text(byte[] data) {
    String text = new String(data, UTF_8);
    return Arrays.equals(data, text.getBytes(UTF_8)) ? text : null;
  }

  private void onFirst(String message, Consumer<Step> next) {
    Matcher first = FIRST.matcher(message);
    if (!first.matches()) {
      next.accept(
          wrong(
              message.startsWith("p=")
                  ? "the client requires SCRAM with channel binding, which Relais does not support"
                  : "the first SCRAM message is not of the form n,,n=USER,r=NONCE"));
      return;
    }
    String name = first.group("name");
    String username = name.replace("=2C", ",").replace("=3D", "=");
    if (!Objects.requireNonNullElse(first.group("actsAs"), name).equals(name)) {
      next.accept(wrong("the first SCRAM message asks to act as another user (a=)"));
    } else if (client.username() != null && !client.username().equals(username)) {
      next.accept(wrong("the SCRAM user does not match the certificate or the earlier login"));
    } else {
      // Look up a fake salt even for a real user, so that real and unknown users take the same time
      // and fail in the same way.
      salts.find(username, salt -> next.accept(challenge(first, username, salt)));
    }
  }

  private Step challenge(Matcher first, String username, byte @Nullable [] decoySalt) {
    if (decoySalt == null) {
      return new Step.Refuse(
          ReasonCode.SERVER_UNAVAILABLE, "the store did not accept the key for SCRAM salts");
    }
    BuiltInUsers.Found user = users.find(username);
    // Format and parse a verifier for every name, so that timing does not reveal which users exist.
    String decoyText = ScramVerifier.ofNobody(decoySalt).text();
    ScramVerifier verifier =
        Objects.requireNonNullElseGet(
            ScramVerifier.parse(user != null && user.hasVerifier() ? user.hash() : decoyText),
            // fall back to a dummy if the stored verifier is malformed
            () -> ScramVerifier.ofNobody(decoySalt));
    String nonce = first.group("nonce") + serverNonce;
    String answer = "r=" + nonce + "," + verifier.saltAndIterations();
    String header = ScramVerifier.base64(first.group("header").getBytes(UTF_8));
    challenge =
        new Challenge(username, user, verifier, header, nonce, first.group("bare") + "," + answer);
    return new Step.Continue(answer.getBytes(UTF_8));
  }

  private void onLast(String message, Challenge issued, Consumer<Step> next) {
    Matcher proof = PROOF.matcher(message);
    String withoutProof = proof.find() ? message.substring(0, proof.start()) : "";
    Matcher last = LAST.matcher(withoutProof);
    if (!last.matches()) {
      next.accept(wrong("the last SCRAM message is not of the form c=biws,r=NONCE,p=PROOF"));
    } else if (!last.group("header").equals(issued.header)
        || !last.group("nonce").equals(issued.nonce)) {
      next.accept(wrong("the last SCRAM message does not repeat the header and the nonce"));
    } else {
      check(issued, issued.messages + "," + withoutProof, proof.group(1), next);
    }
  }

  private void check(Challenge issued, String messages, String proof, Consumer<Step> next) {
    byte[] bits = Base64.getDecoder().decode(proof);
    users.checkProof(
        client,
        issued.username,
        issued.nonce,
        () -> judge(issued, issued.verifier.accepts(messages, bits)),
        answer ->
            next.accept(
                switch (answer) {
                  case Answer.Accept(String username, Grant grant) ->
                      new Step.Accept(
                          username,
                          grant,
                          ("v=" + issued.verifier.signature(messages)).getBytes(UTF_8));
                  case Answer.Refuse(ReasonCode reason, String description) ->
                      new Step.Refuse(reason, description);
                  case Answer.Abstain() -> throw new IllegalStateException("A proof is decided");
                }));
  }

  private Answer judge(Challenge issued, boolean right) {
    BuiltInUsers.Found user = issued.user;
    if (user == null) {
      return BuiltInUsers.wrong("unknown user");
    }
    if (!user.hasVerifier()) {
      return BuiltInUsers.wrong(
          "the user has no SCRAM verifier; set the password again with the --scram option");
    }
    if (!right) {
      return BuiltInUsers.wrong("wrong password");
    }
    return user.equals(users.find(issued.username))
        ? new Answer.Accept(issued.username, user.grant())
        : BuiltInUsers.wrong("the user was changed or removed during the login");
  }

  private static Step wrong(String reason) {
    return new Step.Refuse(ReasonCode.BAD_USER_NAME_OR_PASSWORD, reason);
  }
}
