// Package intended lists the changes that deliberately break something of the last release. The comparisons of
// the JSON output and of the program's surface accept these differences, and no others.
package intended
