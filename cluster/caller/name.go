package caller

import "regexp"

var plainName = regexp.MustCompile(`^\w[\w .-]{0,63}$`)

// DefaultName names a circuit after its first table, if that name is short and plain.
func DefaultName(c *Circuit) string {
	if name := c.decoded.Tables()[0].Name; plainName.MatchString(name) {
		return name
	}
	return ""
}
