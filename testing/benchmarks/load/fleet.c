/* fleet PORT DEVICES tls|plain passwords|anonymous SECONDS
 *
 * Devices that all connect at once to 127.0.0.1, with MQTT 3.1.1. Each has a persistent session, a will and one
 * subscription. Device 7 logs in as device-7 with password-7. It does not verify certificates, and resumes no TLS session.
 * If it fails, or has no SUBACK after 30 s, it tries again a second later.
 *
 * When all are in, or SECONDS are over, it prints the devices that are in, the seconds and the attempts. It then stays
 * connected until its input ends. */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { PATIENCE_SECONDS = 30, PAUSE_SECONDS = 1, EVENTS = 256 };
enum step { PAUSED, CONNECTING, AWAITS_CONNACK, AWAITS_SUBACK, IN };

struct device {
  enum step step;
  int number, fd, has;
  double until;
  SSL *ssl;
  unsigned char answer[5];
};

static struct sockaddr_in broker = {.sin_family = AF_INET};
static SSL_CTX *tls;
static int with_passwords, poller, in, attempts;

static void die(const char *what) {
  perror(what);
  exit(1);
}

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void begin(struct device *d) {
  int on = 1;
  attempts++;
  d->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  if (d->fd < 0) die("socket (see ulimit -n)");
  setsockopt(d->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (connect(d->fd, (struct sockaddr *)&broker, sizeof broker) < 0 && errno != EINPROGRESS) die("connect");
  struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLET, .data.ptr = d};
  if (epoll_ctl(poller, EPOLL_CTL_ADD, d->fd, &event) < 0) die("epoll_ctl");
  if (tls && (!(d->ssl = SSL_new(tls)) || !SSL_set_fd(d->ssl, d->fd))) die("SSL_new");
  d->step = CONNECTING;
  d->has = 0;
  d->until = now() + PATIENCE_SECONDS;
}

static void give_up(struct device *d) {
  SSL_free(d->ssl);
  ERR_clear_error();
  close(d->fd);
  d->ssl = NULL;
  d->step = PAUSED;
  d->until = now() + PAUSE_SECONDS;
}

static unsigned char *text(unsigned char *at, const char *before, int number, const char *after) {
  at[0] = 0;
  at[1] = sprintf((char *)at + 2, "%s%d%s", before, number, after);
  return at + 2 + at[1];
}

/* A packet has less than 128 bytes, so a new socket takes it whole. */
static int send_packet(struct device *d, unsigned char *packet, unsigned char *end) {
  int size = end - packet;
  packet[1] = size - 2;
  return size == (d->ssl ? SSL_write(d->ssl, packet, size) : write(d->fd, packet, size));
}

static int send_connect(struct device *d) {
  unsigned char packet[128] = {0x10, 0, 0, 4, 'M', 'Q', 'T', 'T', 4, with_passwords ? 0xCC : 0x0C, 1, 44};
  unsigned char *at = text(packet + 12, "device-", d->number, "");
  at = text(at, "fleet/", d->number, "/state");
  at = text(at, "offline-", d->number, "");
  if (with_passwords) at = text(text(at, "device-", d->number, ""), "password-", d->number, "");
  return send_packet(d, packet, at);
}

static int send_subscribe(struct device *d) {
  unsigned char packet[128] = {0x82, 0, 0, 1};
  unsigned char *at = text(packet + 4, "fleet/", d->number, "/set");
  *at++ = 1;
  return send_packet(d, packet, at);
}

static int must_wait(struct device *d, int result) {
  if (!d->ssl) return result < 0 && errno == EAGAIN;
  int error = SSL_get_error(d->ssl, result);
  return error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE;
}

/* Goes as far as it can without waiting. Returns 0 if the attempt has failed. */
static int proceed(struct device *d) {
  if (d->step == CONNECTING) {
    int result = d->ssl ? SSL_connect(d->ssl) : 1;
    if (result != 1) return must_wait(d, result);
    if (!send_connect(d)) return 0;
    d->step = AWAITS_CONNACK;
  }
  while (d->step != IN) {
    int size = d->step == AWAITS_CONNACK ? 4 : 5;
    unsigned char *to = d->answer + d->has;
    int got = d->ssl ? SSL_read(d->ssl, to, size - d->has) : read(d->fd, to, size - d->has);
    if (got <= 0) return must_wait(d, got);
    if ((d->has += got) < size) continue;
    d->has = 0;
    if (d->step == AWAITS_CONNACK) {
      if (d->answer[0] != 0x20 || d->answer[3] != 0 || !send_subscribe(d)) return 0;
      d->step = AWAITS_SUBACK;
    } else {
      if (d->answer[0] != 0x90 || d->answer[4] != 1) return 0;
      d->step = IN;
      in++;
    }
  }
  return 1;
}

int main(int count, char **words) {
  if (count != 6) {
    fputs("usage: fleet PORT DEVICES tls|plain passwords|anonymous SECONDS\n", stderr);
    return 2;
  }
  broker.sin_port = htons(atoi(words[1]));
  broker.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  int size = atoi(words[2]);
  if (!strcmp(words[3], "tls") && !(tls = SSL_CTX_new(TLS_client_method()))) die("SSL_CTX_new");
  with_passwords = !strcmp(words[4], "passwords");
  signal(SIGPIPE, SIG_IGN);
  struct device *devices = calloc(size, sizeof *devices);
  if (!devices || (poller = epoll_create1(0)) < 0) die("fleet");

  double begun = now(), next_look = 0;
  while (in < size && now() - begun < atof(words[5])) {
    if (now() >= next_look) {
      for (int i = 0; i < size; i++) {
        struct device *d = &devices[i];
        d->number = i;
        if (d->step == IN || now() < d->until) continue;
        if (d->step == PAUSED) begin(d); else give_up(d);
      }
      next_look = now() + 0.1;
    }
    struct epoll_event events[EVENTS];
    int ready = epoll_wait(poller, events, EVENTS, 100);
    for (int i = 0; i < ready; i++) {
      struct device *d = events[i].data.ptr;
      if (d->step != PAUSED && !proceed(d)) give_up(d);
    }
  }
  printf("%d %.3f %d\n", in, now() - begun, attempts);
  fflush(stdout);
  while (getchar() != EOF) {}
  return 0;
}
