module my-module

go 1.27.0
