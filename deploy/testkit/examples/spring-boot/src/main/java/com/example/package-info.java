/** An example Spring Boot application, whose tests run against a Moldau broker. */
package com.example;
