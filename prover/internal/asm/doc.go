// Package asm writes Go assembly for the kernel generators, which are the internal/gen commands of
// the packages that have kernels. It emits instructions with fixed registers, and provides the
// field arithmetic that several kernels share. It runs only during code generation.
//
// A generator emits one file for each instruction set. Code that is common to the instruction sets
// is written once, with File.V (a vector register), Lanes and the arithmetic in field.go. Code that
// NEON shares with AVX2 or AVX-512 is written as a Flow, which schedules the instructions and
// allocates the registers. Goldilocks is a Flow with the arithmetic of the 64-bit field. Scalar has that
// arithmetic for arm64, mostly in general registers. A Graph is AVX-512 code on doubles.
package asm
