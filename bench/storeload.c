/* A load generator for a mail store. Each session has its own thread, which waits for every answer.
 * usage: storeload MODE PORT SESSIONS SECONDS USERS MASTER
 *   lmtp   deliveries of 10 KiB, each to the next user; the connection stays open
 *   pop3   connect, log in, STAT, UIDL, QUIT
 *   imap   connect, log in, LOGOUT
 * Logs in by SASL PLAIN with the password "secret": as the master user MASTER on behalf of the user, or as the user if MASTER is empty.
 * Prints operations per second. Exits with code 1 if the store refuses anything. */
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { MESSAGE = 10240, PROSE = 1 << 20, WORDS = 4096 };
static char prose[PROSE + MESSAGE + 16];
static const char *mode, *master;
static int port, users;
static double end;
static atomic_long begun, done;

struct connection {
  int socket, from, to;
  char buffer[16384];
};

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void fail(const char *what, const char *line) {
  fprintf(stderr, "%s: %s %s\n", mode, what, line);
  exit(1);
}

static void say(struct connection *c, const char *text, size_t length) {
  if (send(c->socket, text, length, MSG_NOSIGNAL) != (ssize_t)length) fail("cannot send", "");
}

static char *line(struct connection *c) {
  for (;;) {
    char *first = c->buffer + c->from, *last = memchr(first, '\n', c->to - c->from);
    if (last) {
      *last = 0;
      c->from += last - first + 1;
      return first;
    }
    memmove(c->buffer, first, c->to -= c->from);
    c->from = 0;
    ssize_t got = read(c->socket, c->buffer + c->to, sizeof c->buffer - c->to);
    if (got <= 0) fail("the server has closed", "");
    c->to += got;
  }
}

/* Sends the command, if any, and fails unless the answer begins with `start`. Skips untagged IMAP lines and SMTP continuation lines. */
static void expect(struct connection *c, const char *command, const char *start) {
  if (command) say(c, command, strlen(command));
  char *answer = line(c);
  while ((command && answer[0] == '*') || (answer[0] == '2' && answer[3] == '-')) answer = line(c);
  if (strncmp(answer, start, strlen(start))) fail("unexpected answer", answer);
}

static void open_connection(struct connection *c, const char *greeting) {
  struct sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {0}};
  int on = 1;
  c->from = c->to = 0;
  c->socket = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(c->socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (connect(c->socket, (struct sockaddr *)&address, sizeof address)) fail("cannot connect", "");
  expect(c, NULL, greeting);
}

static void log_in(struct connection *c, const char *verb, long user, const char *success) {
  static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  unsigned char plain[256] = {0};
  char name[64], command[512];
  sprintf(name, "user%ld@example.org", user);
  int length = sprintf((char *)plain, "%s%c%.64s%csecret", *master ? name : "", 0, *master ? master : name, 0), at = sprintf(command, "%s PLAIN ", verb);
  for (int i = 0; i < length; i += 3) {
    int bits = plain[i] << 16 | plain[i + 1] << 8 | plain[i + 2];
    for (int digit = 0; digit < 4; digit++) command[at++] = i + digit > length ? '=' : digits[bits >> (18 - 6 * digit) & 63];
  }
  strcpy(command + at, "\r\n");
  expect(c, command, success);
}

/* Fills `prose` with random words, of which a few are frequent. Such text compresses about as well as English does. */
static void make_prose(void) {
  static char words[WORDS][12];
  for (int word = 0; word < WORDS; word++)
    for (int letter = 0, length = 2 + rand() % (word < 32 ? 3 : 9); letter < length; letter++) words[word][letter] = "eeettaaooiinnsshrrdlcumwfgypbv"[rand() % 30];
  for (int at = 0; at < PROSE + MESSAGE;) at += sprintf(prose + at, "%s ", words[rand() % (4 << rand() % 11)]);
}

static void deliver(struct connection *c, long number) {
  char text[MESSAGE + 4];
  sprintf(text, "MAIL FROM:<sender@example.net>\r\nRCPT TO:<user%ld@example.org>\r\nDATA\r\n", number % users);
  expect(c, text, "250");
  expect(c, NULL, "250");
  expect(c, NULL, "354");
  int at = sprintf(text, "From: <sender@example.net>\r\nTo: <user@example.org>\r\nSubject: Number %ld\r\nMessage-ID: <%ld.%d@example.net>\r\n\r\n", number, number, getpid());
  memcpy(text + at, prose + number * 7919 % PROSE, MESSAGE - at);
  for (at += 76; at < MESSAGE - 4; at += 78) memcpy(text + at, "\r\n", 2);
  memcpy(text + MESSAGE - 2, "\r\n.\r\n", 5);
  say(c, text, MESSAGE + 3);
  expect(c, NULL, "250");
}

static void *session(void *unused) {
  struct connection c;
  if (*mode == 'l') {
    open_connection(&c, "220");
    expect(&c, "LHLO load.example.net\r\n", "250");
  }
  for (; now() < end; done++) {
    long number = begun++;
    if (*mode == 'l') {
      deliver(&c, number);
      continue;
    }
    if (*mode == 'p') {
      open_connection(&c, "+OK");
      log_in(&c, "AUTH", number % users, "+OK");
      expect(&c, "STAT\r\n", "+OK");
      expect(&c, "UIDL\r\n", "+OK");
      while (strcmp(line(&c), ".\r")) continue;
      expect(&c, "QUIT\r\n", "+OK");
    } else {
      open_connection(&c, "* OK");
      log_in(&c, "a AUTHENTICATE", number % users, "a OK");
      expect(&c, "b LOGOUT\r\n", "b OK");
    }
    /* Wait until the server closes the connection. The client's port then skips TIME_WAIT, and is free at once. */
    while (read(c.socket, c.buffer, sizeof c.buffer) > 0) continue;
    close(c.socket);
  }
  return unused;
}

int main(int count, char **arguments) {
  pthread_t threads[256];
  int sessions = count == 7 ? atoi(arguments[3]) : 0;
  if (sessions < 1 || sessions > 256) return fputs("usage: storeload lmtp|pop3|imap PORT SESSIONS SECONDS USERS MASTER\n", stderr), 2;
  mode = arguments[1], port = atoi(arguments[2]), users = atoi(arguments[5]), master = arguments[6];
  make_prose();
  double start = now();
  end = start + atof(arguments[4]);
  for (int i = 0; i < sessions; i++) pthread_create(&threads[i], NULL, session, NULL);
  for (int i = 0; i < sessions; i++) pthread_join(threads[i], NULL);
  printf("%.1f\n", done / (now() - start));
}
