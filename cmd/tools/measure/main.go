// Measure lists the measurements of 'make measure'.
package main

import "fmt"

func main() {
	for _, m := range catalog() {
		fmt.Printf("%s\t%s\n", m.Name, m.About)
	}
}
