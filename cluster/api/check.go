package api

import (
	"encoding/base64"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/prover/definition/spec"
)

// The check functions validate the fields of a request before a backend sees it. Each error names the invalid field.
// This file has the general checks, and the files check_*.go combine them for each message.

func badField(field, format string, args ...any) error {
	return fault.New(fault.CodeField, field+": "+format, args...)
}

// firstError returns the first error that is not nil. All arguments have been evaluated by then, so a check in the list
// must not rely on the success of an earlier check.
func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func checkDigest(field string, d []byte) error {
	if len(d) == base64.StdEncoding.DecodedLen(2*digestBytes) { // JSON has read hexadecimal digits as base64.
		return badField(field, "has %d bytes, but must have %d; JSON needs base64 here, not hexadecimal", len(d), digestBytes)
	}
	if len(d) != digestBytes {
		return badField(field, "has %d bytes, but must have %d", len(d), digestBytes)
	}
	return nil
}

// checkOptionalDigest is like checkDigest, but also accepts an empty field.
func checkOptionalDigest(field string, d []byte) error {
	if len(d) == 0 {
		return nil
	}
	return checkDigest(field, d)
}

// checkBytes requires 1 to max bytes.
func checkBytes(field string, b []byte, max int) error {
	if len(b) == 0 {
		return badField(field, "is empty")
	}
	if len(b) > max {
		return fault.New(fault.CodeTooBig, "%s: has %d bytes, but the limit is %d", field, len(b), max)
	}
	return nil
}

// checkText requires at most max bytes of printable characters, which excludes line breaks. s may be empty.
func checkText(field, s string, max int) error {
	if len(s) > max {
		return badField(field, "has %d bytes, but the limit is %d", len(s), max)
	}
	if strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return badField(field, "contains unprintable characters")
	}
	return nil
}

// checkName requires a short, non-empty name of ASCII letters, digits and the characters - _ . / + :
func checkName(field, s string) error { return checkNameUpTo(field, s, nameBytesMax) }

// checkDeviceID checks the cluster's name for a device, which is node/index.
func checkDeviceID(field, s string) error { return checkNameUpTo(field, s, deviceIDBytesMax) }

func checkNameUpTo(field, s string, bytesMax int) error {
	if s == "" {
		return badField(field, "is empty")
	}
	if len(s) > bytesMax {
		return badField(field, "has %d bytes, but the limit is %d", len(s), bytesMax)
	}
	for _, r := range s {
		if !strings.ContainsRune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./+:", r) {
			return badField(field, "%q is not a valid name: use only the letters a-z and A-Z, digits, and the characters - _ . / + :", s)
		}
	}
	return nil
}

// optional returns a check that also accepts an empty string.
func optional(check func(field, s string) error) func(field, s string) error {
	return func(field, s string) error {
		if s == "" {
			return nil
		}
		return check(field, s)
	}
}

// checkNode accepts a node's name or its NodeID in hexadecimal.
var checkNode = checkName

// checkTenant accepts a valid tenant name or an empty string. It does not check the caller's rights; resolveTenant
// does.
func checkTenant(field, s string) error {
	if s == "" {
		return nil
	}
	if err := identity.CheckTenant(s); err != nil {
		return badField(field, "%w", err)
	}
	return nil
}

// checkOneOf requires one of the allowed values.
func checkOneOf(field, s string, allowed ...string) error {
	if !slices.Contains(allowed, s) {
		return badField(field, "%.32q must be one of %s", s, strings.Join(allowed, ", "))
	}
	return nil
}

// checkAddress requires the form host:port. It does not resolve or contact the host.
func checkAddress(field, s string) error {
	if len(s) > addressBytesMax {
		return badField(field, "has %d bytes, but the limit is %d", len(s), addressBytesMax)
	}
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		return badField(field, "%w", err)
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return badField(field, "%q is not a valid port", port)
	}
	_, err = netip.ParseAddr(host)
	isIP := err == nil
	isHostName := host != "" && strings.Trim(strings.ToLower(host), "abcdefghijklmnopqrstuvwxyz0123456789-.") == ""
	if !isIP && !isHostName {
		return badField(field, "%q is not a valid host", host)
	}
	return nil
}

func checkCount(field string, n, max int) error {
	if n > max {
		return badField(field, "has %d items, but the limit is %d", n, max)
	}
	return nil
}

// checkEach requires a list of at most max elements, and applies check to each element.
func checkEach[T any](field string, list []T, max int, check func(field string, v T) error) error {
	if err := checkCount(field, len(list), max); err != nil {
		return err
	}
	for i, v := range list {
		if err := check(field+"["+strconv.Itoa(i)+"]", v); err != nil {
			return err
		}
	}
	return nil
}

func checkReason(field, s string) error { return checkText(field, s, textBytesMax) }

// checkFamily requires one of the families of built-in circuits in Config.Families.
func (s *Server) checkFamily(field, family string) error {
	if !s.families[family] {
		return fault.New(fault.CodeFamily, "%s: unknown family %.64q", field, family)
	}
	return nil
}

// checkFamilyOfJobs is like checkFamily, but also accepts the two pseudo-families that a job can have: that of users'
// registered circuits, and that of the jobs that aggregate other proofs.
func (s *Server) checkFamilyOfJobs(field, family string) error {
	if family == spec.Registered || family == spec.Aggregate {
		return nil
	}
	return s.checkFamily(field, family)
}

// checkPeriod checks a range of Unix times in milliseconds. Zero leaves that end of the range open.
func checkPeriod(sinceMS, untilMS int64) error {
	reversed := untilMS > 0 && untilMS < sinceMS
	if sinceMS < 0 || untilMS < 0 || reversed {
		return badField("since_ms, until_ms", "%d to %d is not a valid period", sinceMS, untilMS)
	}
	return nil
}
