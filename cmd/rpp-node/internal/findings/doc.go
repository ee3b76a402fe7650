// Package findings has the part of `circuits inspect` that lists likely mistakes in a circuit, and its flags.
package findings
