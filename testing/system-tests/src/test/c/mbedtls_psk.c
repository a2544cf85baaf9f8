// Connects like an ESP32 with a pre-shared key, and receives a large message that it has published itself.
//
//   mbedtls_psk PORT IDENTITY KEY [CIPHER_SUITE]
//
// KEY is used as it is, not as hexadecimal. With a cipher suite, the client also asks for records of 512 bytes.
#include <mbedtls/ctr_drbg.h>
#include <mbedtls/entropy.h>
#include <mbedtls/net_sockets.h>
#include <mbedtls/ssl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PUBLISH_BYTES = 3 + 3000 };

static mbedtls_ssl_context tls;

static int check(int result, const char *step) {
  if (result < 0) {
    printf("%s failed: -0x%x\n", step, (unsigned)-result);
    exit(1);
  }
  return result;
}

static void send_all(const unsigned char *bytes, size_t length) {
  for (size_t at = 0; at < length;) {
    at += check(mbedtls_ssl_write(&tls, bytes + at, length - at), "write");
  }
}

static void expect(const unsigned char *bytes, size_t length) {
  static unsigned char received[PUBLISH_BYTES];
  for (size_t at = 0; at < length;) {
    int count = mbedtls_ssl_read(&tls, received + at, length - at);
    at += check(count == 0 ? -1 : count, "read");
  }
  check(memcmp(received, bytes, length) == 0 ? 0 : -1, "comparison");
}

int main(int count, char **arguments) {
  mbedtls_net_context socket;
  mbedtls_entropy_context entropy;
  mbedtls_ctr_drbg_context random;
  mbedtls_ssl_config config;
  int suites[] = {0, 0};
  mbedtls_net_init(&socket);
  mbedtls_entropy_init(&entropy);
  mbedtls_ctr_drbg_init(&random);
  mbedtls_ssl_config_init(&config);
  mbedtls_ssl_init(&tls);
  check(mbedtls_ctr_drbg_seed(&random, mbedtls_entropy_func, &entropy, NULL, 0), "seed");
  check(mbedtls_ssl_config_defaults(&config, MBEDTLS_SSL_IS_CLIENT, MBEDTLS_SSL_TRANSPORT_STREAM, MBEDTLS_SSL_PRESET_DEFAULT),
        "defaults");
  mbedtls_ssl_conf_rng(&config, mbedtls_ctr_drbg_random, &random);
  check(mbedtls_ssl_conf_psk(&config, (unsigned char *)arguments[3], strlen(arguments[3]), (unsigned char *)arguments[2],
                             strlen(arguments[2])),
        "key");
  if (count > 4) {
    suites[0] = mbedtls_ssl_get_ciphersuite_id(arguments[4]);
    mbedtls_ssl_conf_ciphersuites(&config, suites);
    check(mbedtls_ssl_conf_max_frag_len(&config, MBEDTLS_SSL_MAX_FRAG_LEN_512), "record size");
  }
  check(mbedtls_ssl_setup(&tls, &config), "setup");
  check(mbedtls_net_connect(&socket, "127.0.0.1", arguments[1], MBEDTLS_NET_PROTO_TCP), "connect");
  mbedtls_ssl_set_bio(&tls, &socket, mbedtls_net_send, mbedtls_net_recv, NULL);
  check(mbedtls_ssl_handshake(&tls), "handshake");

  static const unsigned char connect[] = {0x10, 12, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 60, 0, 0};
  static const unsigned char connack[] = {0x20, 2, 0, 0};
  static const unsigned char subscribe[] = {0x82, 6, 0, 1, 0, 1, 't', 0};
  static const unsigned char suback[] = {0x90, 3, 0, 1, 0};
  static const unsigned char publish[PUBLISH_BYTES] = {0x30, 0xB8, 0x17, 0, 1, 't', 'h', 'i'};
  send_all(connect, sizeof connect);
  expect(connack, sizeof connack);
  send_all(subscribe, sizeof subscribe);
  expect(suback, sizeof suback);
  send_all(publish, sizeof publish);
  expect(publish, sizeof publish);
  printf("received with %s\n", mbedtls_ssl_get_ciphersuite(&tls));
  return 0;
}
