package hosts

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
)

// What is wrong with the text of an address.
var (
	ErrPort    = errors.New("expected a host without a port")
	ErrAddress = errors.New("expected host:port")
)

// hostBytesMax and labelBytesMax are DNS's.
const (
	hostBytesMax  = 253
	labelBytesMax = 63
)

// Host reads a host as people write it: an IP address, in brackets or not, or a DNS name.
func Host(text string) (string, error) {
	s := strings.TrimSpace(text)
	if inner, ok := strings.CutPrefix(s, "["); ok {
		if inner, ok = strings.CutSuffix(inner, "]"); ok {
			if ip, err := netip.ParseAddr(inner); err == nil && ip.Is6() {
				return inner, nil
			}
		}
	}
	if _, err := netip.ParseAddr(s); err == nil {
		return s, nil
	}
	if _, port, err := net.SplitHostPort(s); err == nil {
		return "", fmt.Errorf("%q has port %q: %w", text, port, ErrPort)
	}
	return s, checkName(s)
}

// checkName says why a text is neither an IP address nor a DNS name. Underscores are taken:
// containers have them.
func checkName(s string) error {
	labels := strings.Split(strings.TrimSuffix(s, "."), ".")
	last := labels[len(labels)-1]
	switch {
	case s == "":
		return errors.New("the host is empty: expected a name or an IP address")
	case len(s) > hostBytesMax:
		return fmt.Errorf("the host has %d bytes, but the limit is %d", len(s), hostBytesMax)
	case strings.Trim(last, "0123456789") == "":
		return fmt.Errorf("%q is not a valid host: it is neither an IP address nor a name", s)
	}
	for _, l := range labels {
		if l == "" || len(l) > labelBytesMax || l[0] == '-' || l[len(l)-1] == '-' || strings.ContainsFunc(l, foreign) {
			return fmt.Errorf("%q is not a valid host: expected an IP address, or a DNS name of letters, digits, dashes and dots", s)
		}
	}
	return nil
}

func foreign(r rune) bool {
	return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' || r == '_')
}

// Address reads host:port as people write it. With anywhere the host may be missing, which
// means every interface; a port may be 0 there.
func Address(text string, anywhere bool) (string, error) {
	s := strings.TrimSpace(text)
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		return "", fmt.Errorf("%q: %w", text, ErrAddress)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil || n == 0 && !anywhere {
		return "", fmt.Errorf("%q: port %q must be a number from 1 to 65535", text, port)
	}
	if host == "" && anywhere {
		return s, nil
	}
	if host, err = Host(host); err != nil {
		return "", err
	}
	return net.JoinHostPort(host, strconv.FormatUint(n, 10)), nil
}

// Unspecified says whether a host stands for every interface, which nobody can dial.
func Unspecified(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "" || err == nil && ip.IsUnspecified()
}
