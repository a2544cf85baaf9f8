package com.example;

import io.relais.spi.Client;
import io.relais.spi.Interceptor;
import io.relais.spi.Key;
import io.relais.spi.Message;

/** Refuses payloads that are not numbers, and turns 21,5 into 21.5. */
public record NumbersOnly(@Key(value = "The topics.", defaultValue = "sensors/#") String filter)
    implements Interceptor.Settings, Interceptor {

  @Override
  public Interceptor open() {
    return this;
  }

  @Override
  public Message intercept(Client client, Message message) throws Refusal {
    String number = message.text().strip().replace(',', '.');
    if (!number.matches("-?\\d+(\\.\\d+)?")) {
      throw new Refusal("the payload is not a number");
    }
    return message.withPayload(number);
  }
}
