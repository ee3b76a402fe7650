// Package p3gpu opens a GPU for package p3, on Linux. A program that imports it needs glibc, but no cgo and no toolkit.
package p3gpu
