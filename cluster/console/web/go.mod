// A module of its own keeps the bundler, and whatever npm installs here, out of the product's.
module bundle

go 1.27.5

require github.com/evanw/esbuild v0.28.2

require golang.org/x/sys v0.0.0-20220715151400-c0bba94af5f8 // indirect
