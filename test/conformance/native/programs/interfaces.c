// Only loopback is the same on every host.
#include "sockets.h"
#include <linux/rtnetlink.h>
#include <netdb.h>
#include <netpacket/packet.h>

static const char *ipv4(struct sockaddr *given) {
  return inet_ntoa(((struct sockaddr_in *)given)->sin_addr);
}

CASE(getifaddrs) {
  struct ifaddrs *each;
  for (SHOW(getifaddrs(&each)); each; each = each->ifa_next) {
    if (strcmp(each->ifa_name, "lo") != 0) continue;
    struct sockaddr_ll *link = (void *)each->ifa_addr;
    if (link->sll_family == AF_PACKET) SHOW(link->sll_ifindex), SHOW(link->sll_hatype), SHOW(link->sll_halen);
    if (link->sll_family == AF_INET && strcmp(ipv4(each->ifa_addr), "127.0.0.1") == 0)
      SHOW(each->ifa_flags), TEXT(ipv4(each->ifa_netmask));
  }
  SHOW(if_nametoindex("lo")), TEXT(if_indextoname(1, buffer)), SHOW(if_nametoindex("missing"));
  TEXT(if_nameindex()->if_name);
  struct addrinfo *all, wanted = {AI_ADDRCONFIG | AI_NUMERICHOST, AF_UNSPEC, SOCK_STREAM};
  SHOW(getaddrinfo("127.0.0.1", "80", &wanted, &all)), TEXT(ipv4(all->ai_addr));
}

CASE(netlink) {
  int fd = socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  struct sockaddr_nl own = {AF_NETLINK}, sender = {0, 0, 99};
  struct { struct nlmsghdr header; struct ifaddrmsg body; } request = {
    {sizeof request, RTM_GETADDR, NLM_F_REQUEST | NLM_F_DUMP, 77}, {AF_INET}};
  SHOW(bind(fd, AT(own))), SHOW(getsockname(fd, INTO(own))), SHOW(length), SHOW(own.nl_pid == getpid());
  SHOW(events(fd)), SHOW(recv(fd, buffer, 10, MSG_DONTWAIT));
  SHOW(send(fd, &request, sizeof request, 0)), SHOW(events(fd));
  SHOW(recv(fd, buffer, 0, MSG_PEEK | MSG_TRUNC) > 16);
  struct nlmsghdr *reply = (void *)buffer;
  struct ifaddrmsg *first = NLMSG_DATA(reply);
  TRY(recvfrom(fd, buffer, sizeof buffer, 0, INTO(sender))), SHOW(length), SHOW(sender.nl_pid);
  SHOW(reply->nlmsg_type), SHOW(reply->nlmsg_flags), SHOW(reply->nlmsg_seq);
  SHOW(reply->nlmsg_pid == getpid());
  SHOW(first->ifa_family), SHOW(first->ifa_prefixlen), SHOW(first->ifa_scope), SHOW(first->ifa_index);
}

CASE(ioctl) {
  int fd = socket(AF_INET, SOCK_DGRAM, 0);
  struct ifreq one = {"lo"}, all[64];
  struct ifconf list = {0};
  SHOW(ioctl(fd, SIOCGIFCONF, &list)), SHOW(list.ifc_len >= sizeof one);
  list = (struct ifconf){sizeof one + 1, {.ifcu_req = all}};
  SHOW(ioctl(fd, SIOCGIFCONF, &list)), SHOW(list.ifc_len), TEXT(all->ifr_name), TEXT(ipv4(&all->ifr_addr));
  SHOW(ioctl(fd, SIOCGIFFLAGS, &one)), SHOW(one.ifr_flags), SHOW(ioctl(fd, SIOCGIFMTU, &one));
  SHOW(one.ifr_mtu);
  SHOW(ioctl(fd, SIOCGIFADDR, &one)), TEXT(ipv4(&one.ifr_addr));
  SHOW(ioctl(fd, SIOCGIFNETMASK, &one)), TEXT(ipv4(&one.ifr_addr));
  SHOW(ioctl(fd, SIOCGIFBRDADDR, &one)), TEXT(ipv4(&one.ifr_addr));
  SHOW(ioctl(fd, SIOCGIFHWADDR, &one)), SHOW(one.ifr_hwaddr.sa_family);
  SHOW(ioctl(fd, SIOCGIFFLAGS, &(struct ifreq){"missing"}));
  SHOW(ioctl(file_with("a", ""), SIOCGIFFLAGS, &one));
}
