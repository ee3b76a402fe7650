// Package findings has the part of `circuits inspect` that lists the weaknesses and the likely mistakes of a circuit, and its flags.
package findings
