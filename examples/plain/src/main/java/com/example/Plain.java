package com.example;

import io.relais.embedded.Relais;
import java.util.concurrent.CountDownLatch;

public class Plain {
  public static void main(String[] arguments) throws InterruptedException {
    try (var broker = Relais.builder().start()) {
      System.out.println("Clients can connect to " + broker.uri());

      var received = new CountDownLatch(1);
      broker.subscribe(
          "home/+/temperature",
          message -> {
            System.out.println(message.topic() + " is " + message.text());
            received.countDown();
          });
      broker.publish("home/kitchen/temperature", "21.5");
      received.await();
    }
  }
}
