package io.relais.formats.tls;

import java.io.IOException;
import java.io.StringReader;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/// Decrypts private keys with Bouncy Castle, because the JDK supports few of the ciphers that
/// OpenSSL uses for keys. Loading Bouncy Castle is slow, so no other TLS class uses it.
final class EncryptedKey {
  private EncryptedKey() {}

  static Pem.Block ofPkcs8(TlsFile file, byte[] der, String password) throws IOException {
    try {
      return block(
          new PKCS8EncryptedPrivateKeyInfo(der)
              .decryptPrivateKeyInfo(
                  new JcePKCSPBEInputDecryptorProviderBuilder()
                      .setProvider(new BouncyCastleProvider())
                      .build(password.toCharArray())));
    } catch (IOException | PKCSException | RuntimeException e) {
      // do not chain this exception, because its message may quote the key
      throw wrongPassword(file);
    }
  }

  static Pem.Block ofOldFormat(TlsFile file, String password) throws IOException {
    try (var parser = new PEMParser(new StringReader(Pem.text(file)))) {
      for (Object part = parser.readObject(); part != null; part = parser.readObject()) {
        if (part instanceof PEMEncryptedKeyPair pair) {
          var decryptor = new BcPEMDecryptorProvider(password.toCharArray());
          return block(pair.decryptKeyPair(decryptor).getPrivateKeyInfo());
        }
      }
    } catch (IOException | RuntimeException e) {
      // do not chain this exception, because its message may quote the key
      throw wrongPassword(file);
    }
    throw wrongPassword(file);
  }

  private static Pem.Block block(PrivateKeyInfo key) throws IOException {
    return new Pem.Block("PRIVATE KEY", key.getEncoded());
  }

  private static IOException wrongPassword(TlsFile file) {
    return new IOException(file + ": the password is wrong, or the private key is damaged");
  }
}
